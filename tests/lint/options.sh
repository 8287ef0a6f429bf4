#!/bin/sh
# Options are looked up by name, and a misspelt one would simply never be given.
set -eu
known=$(for command in $("$RINGLEADER" help | sed -n '/^Commands/,/^$/s/^  \([a-z]*\) .*/\1/p'); do
    "$RINGLEADER" "$command" --help
done | sed -n 's/^  [-a-zA-Z, ]\{4\}--\([a-z-]*\).*/\1/p' | tr '\n' ' ')
grep -rnoE 'options_(has|text|number|second|us|moment)\([^,()]*, "[^"]*"' src |
    awk -F '"' -v known=" $known" '!index(known, " " $2 " ") {
        split($1, place, ":")
        print place[1] ":" place[2] ": no command has an option --" $2
        bad = 1
    } END { exit bad }'
