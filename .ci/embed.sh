#!/bin/sh
# Print the C source of a table of `struct builtin` (runtime/io/builtin.h), with a row for each text file.
# Usage: embed.sh [OPTION] TABLE FILE...
#   --below=DIR   a row's name is the whole path below that directory
#   --classes        the files are Python modules.  A row has the `title` of the class, and no text.
#
# The rows are sorted by name, unless one of the files is a menu.txt.  That must name all others,
# and gives their order and their [sections].  The table `things` has `thing_count` rows.
set -eu
export LC_ALL=C
naming='s,.*/(.*),\1 &,; s,\.(ring|py|md|txt) , ,' classes=0
case $1 in
--below=*) naming="s,${1#*=}/(.*),\\1 &," && shift ;;
--classes) classes=1 && shift ;;
esac
table=$1
shift

# awk reads lines of "NAME PATH".
printf '%s\n' "$@" | sed -E "$naming" | sort | awk -v table="$table" -v classes=$classes '
    function fail(text) {
        print "embed.sh: " text | "cat >&2"
        exit 1
    }

    # Two question marks could begin a trigraph.
    function escaped(text) {
        gsub(/[\\"?]/, "\\\\&", text)
        gsub(/\r/, "\\r", text)
        return text
    }

    # The first line, without the marks of a comment or heading, and without a pointer to a solution.
    function title_of(file, line) {
        while ((getline line < file) > 0 && line ~ /^#!/) continue
        close(file)
        sub(/^(# logs:|#|"""|\/\*) */, "", line)
        sub(/ \(The answer.*/, "", line)
        return line
    }

    function print_row(name, section, file, line, bytes, status) {
        file = path[name]
        print "{ \"" name "\", \"" escaped(title_of(file)) "\", \"\""
        while ((status = (getline line < file)) > 0) {
            print "\"" escaped(line) "\\n\""
            bytes += length(line) + 1
        }
        if (status < 0) fail("cannot read " file)
        close(file)
        print ", " (bytes + 0) ", \"" escaped(section) "\" },"
    }

    function print_class(name, file, line, part) {
        file = path[name]
        while ((getline line < file) > 0 && line !~ /^    title = "/) continue
        close(file)
        if (line !~ /^    title = "/) fail(file " has no class with a title")

        split(line, part, "\"")
        gsub(/_/, "-", name)
        print "{ \"" name "\", \"" escaped(part[2]) "\", \"\", 0, \"\" },"
    }

    function print_menu(line, section, name) {
        while ((getline line < menu) > 0) {
            if (line ~ /^#/ || line == "") continue
            if (line ~ /^\[/) {
                section = substr(line, 2, length(line) - 2)
                continue
            }
            if (!(line in path)) fail(menu ": " line " has no file, or is named twice")
            print_row(line, section)
            delete path[line]
        }
        for (name in path) fail(menu ": " name " is missing")
    }

    $2 ~ /\/menu\.txt$/ { menu = $2; next }
    NF > 0 { path[$1] = $2; names[++count] = $1 }

    END {
        print "#include \"runtime/io/builtin.h\""
        print "const struct builtin " table "[] = {"
        if (menu != "") print_menu()
        else if (classes) for (i = 1; i <= count; i++) print_class(names[i])
        else for (i = 1; i <= count; i++) print_row(names[i], "")
        print "{ NULL, NULL, NULL, 0, NULL } };"

        sub(/s$/, "", table)
        print "const int " table "_count = " (count + 0) ";"
    }'
