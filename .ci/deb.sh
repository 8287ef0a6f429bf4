#!/bin/sh
# Build a Debian package into build/deb from .ci/debian.  The build is reproducible regardless of the tree's
# path.
# Usage: deb.sh VERSION COMMIT (empty without git)
set -eu
commit=$2
cd "$(dirname "$0")/.."
export DEB_BUILD_OPTIONS="noautodbgsym ${DEB_BUILD_OPTIONS:-}" LC_ALL=C.UTF-8
unset MAKEFLAGS MAKELEVEL MFLAGS CC CFLAGS CPPFLAGS LDFLAGS BUILD

# The time of the last commit, or else of the changelog.
when=$({ [ -n "$commit" ] && git -c safe.directory='*' log -1 --format=%ct; } || stat -c %Y CHANGELOG.md)
version=$1${commit:++$(date -u -d "@$when" +%Y%m%d).$commit}-0.1
tree=build/deb/ringleader-$1

rm -rf build/deb
mkdir -p "$tree"
# List the files explicitly, since git may be unavailable.  The tests are not packaged.
cp -r Makefile LICENSE CHANGELOG.md .ci src include assets "$tree"
mv "$tree/.ci/debian" "$tree/debian"
printf %s "$commit" > "$tree/debian/commit"
cat > "$tree/debian/changelog" << END
ringleader ($version) unstable; urgency=medium

  * What is new in it: /usr/share/doc/ringleader/changelog.gz

 -- $(sed -n 's/^Maintainer: //p' .ci/debian/control)  $(date -u -R -d "@$when")
END
(cd "$tree" && dpkg-buildpackage --build=binary --no-sign) > build/deb/log 2>&1 || {
    tail -n 40 build/deb/log >&2
    echo "the package could not be built; full log: build/deb/log" >&2
    exit 1
}
ls build/deb/*.deb
