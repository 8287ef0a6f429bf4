#!/bin/sh
# Print the C source of a table of `struct builtin` (runtime/io/builtin.h), with a row for each text file.
# Compile it with --embed-dir set to the current directory.
# Usage: embed.sh [OPTION] TABLE FILE...
#   --below=DIR   a row's name is the whole path below that directory
#   --classes        the files are Python modules.  A row has the `title` of the class, and no text.
#
# The rows are sorted by name, unless one of the files is a menu.txt.  That must name all others,
# and gives their order and their [sections].  The table `things` has `thing_count` rows.
# The row of a README.md, which a browser shows for its directory, is called `overview`.
set -eu
export LC_ALL=C
naming='s,.*/(.*),\1 &,; s,\.(ring|py|md|txt) , ,; s,^README ,overview ,' classes=0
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

    function escaped(text) {
        gsub(/[\\"]/, "\\\\&", text)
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

    # Prints the array with the text of a file, and adds its row.
    function add_row(name, section, file, array) {
        file = path[name]
        array = "text_" (++arrays)
        print "static const unsigned char " array "[] = {\n#embed <" file "> suffix(,)\n0 };"
        rows = rows "{ \"" name "\", \"" escaped(title_of(file)) "\", (const char *)" array ", sizeof " array " - 1, \"" \
            escaped(section) "\" },\n"
    }

    function add_class(name, file, line, part) {
        file = path[name]
        while ((getline line < file) > 0 && line !~ /^    title = "/) continue
        close(file)
        if (line !~ /^    title = "/) fail(file " has no class with a title")

        split(line, part, "\"")
        gsub(/_/, "-", name)
        rows = rows "{ \"" name "\", \"" escaped(part[2]) "\", \"\", 0, \"\" },\n"
    }

    function add_menu(line, section, name) {
        while ((getline line < menu) > 0) {
            if (line ~ /^#/ || line == "") continue
            if (line ~ /^\[/) {
                section = substr(line, 2, length(line) - 2)
                continue
            }
            if (!(line in path)) fail(menu ": " line " has no file, or is named twice")
            add_row(line, section)
            delete path[line]
        }
        for (name in path) fail(menu ": " name " is missing")
    }

    $2 ~ /\/menu\.txt$/ { menu = $2; next }
    NF > 0 { path[$1] = $2; names[++count] = $1 }

    END {
        print "#include \"runtime/io/builtin.h\""
        if (menu != "") add_menu()
        else if (classes) for (i = 1; i <= count; i++) add_class(names[i])
        else for (i = 1; i <= count; i++) add_row(names[i], "")
        print "const struct builtin " table "[] = {\n" rows "{} };"

        sub(/s$/, "", table)
        print "const int " table "_count = " (count + 0) ";"
    }'
