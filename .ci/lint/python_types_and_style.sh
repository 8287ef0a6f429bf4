#!/bin/sh
# ruff and mypy accept the Python package.  .ci/linters installs them; without them this is skipped.
tools=$PWD/build/conda/linters status=0
[ -e "$tools/installed" ] || exit 77

cd src/adapters || exit
"$tools/bin/ruff" check --quiet --no-cache --output-format concise . || status=1
"$tools/bin/ruff" format --quiet --no-cache --check . || status=1
"$tools/bin/mypy" --no-error-summary --cache-dir "$tools/cache" || status=1
exit $status
