# What the scripts beside this share: each prints `what | figure | how`, one line a row.
# shellcheck shell=bash disable=SC2034
program=${RINGLEADER:-build/ringleader}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

field() { sed -n "s/.*\"$1\":\([0-9.]*\).*/\1/p" "$2"; }
ratio() { awk -v a="$1" -v b="$2" 'BEGIN { if (b > 0) printf "%.2f", a / b; else printf "?" }'; }

# has_commit COMMIT: is it in this repository's history?  If not, it prints a row that says so.
has_commit() {
    if ! git cat-file -e "$1^{commit}" 2> /dev/null; then
        echo "beside commit ${1:0:7} | not measured | this copy has no such commit in its history; if it is a shallow clone, \`git fetch --unshallow\` fetches it"
        return 1
    fi
}

# build_commit COMMIT: builds it from this repository's history in build/earlier/SHORT, unless it is
# there.  If that fails, it prints a row that says why.
build_commit() {
    local short=${1:0:7}
    local source=build/earlier/$short
    has_commit "$1" || return
    [ ! -x "$source/build/ringleader" ] || return 0

    echo "make bench: building commit $short in $source" >&2
    mkdir -p "$source"
    if ! { git archive "$1" | tar -x -C "$source" &&
        env -u MAKEFLAGS -u MAKELEVEL -u BUILD -u SAN make -C "$source" CC="${CC:-cc}" WERROR=0; } > "$work/said" 2>&1; then
        echo "beside commit $short | not measured | it does not build: $(tail -n 1 "$work/said")"
        return 1
    fi
}

# Of the measurements in $work/NAME, one run a line; `instead` and `gain` compare those named new and old.
middle() { sort -g | awk '{ v[NR] = $1 } END { printf "%.2f", (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2 }'; }
median() { cut -d' ' -f"$2" "$work/$1" | middle; }                                 # NAME COLUMN
instead() { echo "$(median new "$1") $2 instead of $(median old "$1") $2"; }       # COLUMN UNIT
gain() { paste -d' ' "$work/old" "$work/new" | awk "{ print \$$1 / \$($1 + 3) }" | middle; } # COLUMN

as_options() { # WORDS: earlier commits have an option for each setting of --set
    sed 's/test --only model/check/; s/--set /--/; s/,/ --/g' <<< "$1"
}
