#!/bin/sh
# ruff accepts the Python files of .ci/linted-tests, and tests/unlinted.list names no file that is gone.
tools=$PWD/build/conda/linters status=0
[ -e "$tools/installed" ] || exit 77

for file in $(grep -v '^#' tests/unlinted.list); do
    [ -e "$file" ] || { echo "tests/unlinted.list: there is no $file" && status=1; }
done

files=$(.ci/linted-tests | grep -v '[.][ch]$') || exit $status
for command in 'check --output-format concise' 'format --check'; do
    # shellcheck disable=SC2086
    "$tools/bin/ruff" $command --quiet --no-cache --config src/adapters/pyproject.toml $files || status=1
done
exit $status
