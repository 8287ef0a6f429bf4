#!/bin/sh
# Checks option names in the sources.  Options are looked up by name, so a misspelled one would silently never
# match.
set -eu
known=$(for command in '' $("$RINGLEADER" help | sed -n '/^Commands/,/^$/s/^  \([a-z]*\) .*/\1/p'); do
    "$RINGLEADER" __complete "ringleader $command --" || true
    "$RINGLEADER" __complete "ringleader $command --set=" || true
done | sed 's/^--set=//; s/^--//; s/[^a-z-].*//' | tr '\n' ' ')
grep --include="*.c" -rnoE 'options_(has|is|text|number|us|value)\([^,()]*, "[^"]*"' src |
    awk -F '"' -v known=" $known" '!index(known, " " $2 " ") {
        split($1, place, ":")
        print place[1] ":" place[2] ": no command has an option --" $2
        bad = 1
    } END { exit bad }'
