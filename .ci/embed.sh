#!/bin/sh
# Turn the scenarios, the node programs, the manual's pages, the real systems and the help texts
# into the C tables of what is built in (io/builtin.h), in the order of each folder's menu.txt.
# Usage: embed.sh SCENARIOS [NODES MANUAL SYSTEMS HELP STORES] > builtin_table.c
set -eu

fail() {
    echo "$folder/menu.txt: $1" >&2
    exit 1
}

# bytes NAME FILE, for each; then row NAME TITLE [NAME OF THE BYTES [SECTION]]
bytes() {
    printf 'static const unsigned char bytes_%s[] = {\n' "$(echo "$1" | tr -- '-.' '__')"
    od -An -v -tu1 "$2" | sed 's/  */,/g; s/^,//; s/$/,/'
    echo '0 };'
}
row() {
    bytes=bytes_$(echo "${3:-$1}" | tr -- '-.' '__')
    title=$(printf '%s' "$2" | sed 's/[\\"]/\\&/g')
    printf '    { "%s", "%s", (const char *)%s, sizeof %s - 1, "%s" },\n' \
        "$1" "$title" "$bytes" "$bytes" "${4:-}"
}
end() {
    echo '    { NULL, NULL, NULL, 0, NULL },'
    echo '};'
    [ $# -eq 1 ] || echo "const int $2 = (int)(sizeof $1 / sizeof $1[0]) - 1;"
}

echo '#include "io/builtin.h"'

folder=$1
names=$(sed 's/#.*//; /^\[/d' "$folder/menu.txt")
for file in "$folder"/*.ring; do
    name=$(basename "$file" .ring)
    printf '%s\n' "$names" | grep -qx -- "$name" || fail "$name is missing"
done
for name in $names; do
    [ -f "$folder/$name.ring" ] || fail "there is no $name.ring"
    bytes "$name" "$folder/$name.ring"
done
echo 'const struct builtin builtins[] = {'
sed 's/#.*//' "$folder/menu.txt" | while read -r line; do
    case $line in
    '') ;;
    \[*) section=$(echo "$line" | tr -d '[]') ;;
    *) row "$line" "$(sed -n '1s/^# *//p' "$folder/$line.ring")" "$line" "$section" ;;
    esac
done
end builtins builtin_count
echo "const int course_count = $(awk '/^\[/ { n++ } n == 1 && /^[a-z]/' "$folder/menu.txt" | wc -l);"

# The page in a browser runs no real system and no service, so it lacks their help.
unused='^#'
[ $# -gt 1 ] || unused='^#|^\[[^]]*: (system|service)\]'
awk -v RS= -v ORS='\n\n' "!/$unused/" "$folder/../dashboard-help.txt" | bytes dashboard_help -
echo 'const char *const dashboard_help = (const char *)bytes_dashboard_help;'

[ $# -gt 1 ] || exit 0

bytes report_style src/report/report.css
echo 'const char *const report_style = (const char *)bytes_report_style;'

# A program's title is the first line of its first comment; its name has no .py.
folder=$2
names=$(sed 's/#.*//' "$folder/menu.txt")
for file in "$folder"/*.py "$folder"/*.c; do
    printf '%s\n' "$names" | grep -qx -- "${file##*/}" || fail "${file##*/} is missing"
done
for name in $names; do
    [ -f "$folder/$name" ] || fail "there is no $name"
    bytes "${name%.py}" "$folder/$name"
done
echo 'const struct builtin gallery[] = {'
for name in $names; do
    row "${name%.py}" "$(sed -n '/^#!/d; s/^"""//; s/^\/\* *//; s/^# *//; s/ (The answer.*//; /./{p;q;}' "$folder/$name" | sed 's/\*\/$//')"
done
end gallery gallery_count

# A page's title is its first heading.  Its file is enough: the menu only tells the order.
folder=$3
names=''
for name in $(sed 's/#.*//' "$folder/menu.txt") $(cd "$folder" && ls ./*.md | sed 's,^\./,,; s,\.md$,,'); do
    case " $names " in *" $name "*) continue ;; esac
    [ ! -f "$folder/$name.md" ] || names="$names $name"
done
for name in $names; do bytes "page_$name" "$folder/$name.md"; done
echo 'const struct builtin manual_pages[] = {'
for name in $names; do
    row "$name" "$(sed -n '/^# /{s/^# *//p;q;}' "$folder/$name.md")" "page_$name"
done
end manual_pages manual_page_count

# A system's title is its `# system:` line.  They stand in the order of the alphabet.
servers() { # FOLDER KIND
    folder=$1
    names=$(cd "$folder" && ls ./*.py | sed 's,^\./,,; s,\.py$,,' | LC_ALL=C sort)
    for name in $names; do bytes "$2_$name" "$folder/$name.py"; done
    echo "const struct builtin $2s[] = {"
    for name in $names; do row "$name" "$(sed -n 's/^# system: //p' "$folder/$name.py")" "$2_$name"; done
    end "$2s" "$2_count"
}
servers "$6" store
servers "$4" system

# The Python module that their files share.
bytes system_module "$folder/../python/ringleader_system.py"
echo 'const struct builtin system_module[] = {'
row ringleader_system '' system_module
end system_module

# The script that compiles both.
bytes system_compiler "$folder/../python/precompile.py"
echo 'const struct builtin system_compiler[] = {'
row ringleader-precompile '' system_compiler
echo '};'

# Scenarios for one of them.
folder=$1/systems
names=$(cd "$folder" && ls ./*.ring | sed 's,^\./,,; s,\.ring$,,' | LC_ALL=C sort)
for name in $names; do bytes "$name" "$folder/$name.ring"; done
echo 'const struct builtin system_scenarios[] = {'
for name in $names; do row "$name" "$(sed -n '1s/^# *//p' "$folder/$name.ring")"; done
end system_scenarios

# What their logs mean.
folder=$4
names=$(cd "$folder" && ls ./*.logs | sed 's,^\./,,' | LC_ALL=C sort)
for name in $names; do bytes "rules_$name" "$folder/$name"; done
echo 'const struct builtin log_rules[] = {'
for name in $names; do row "$name" "$(sed -n 's/^# logs: //p' "$folder/$name")" "rules_$name"; done
end log_rules log_rules_count

# Help texts and completion scripts are printed as they are.
folder=$5
names=$(cd "$folder" && ls ./*.txt | sed 's,^\./,,; s,\.txt$,,' | LC_ALL=C sort)
for name in $names; do bytes "help_$name" "$folder/$name.txt"; done
echo 'const struct builtin help_texts[] = {'
for name in $names; do row "$name" '' "help_$name"; done
end help_texts help_text_count
