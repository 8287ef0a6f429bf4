#!/bin/sh
# Rejects banned calls and style violations, and suggests a replacement for each.  Calls in comments and string
# literals are ignored.
set -eu
export LC_ALL=C

# Columns: calls (regex) | files that may use them (regex, - for none) | advice
export CALLS='
(fork|vfork|system|popen|daemon) | src/systems/(node/(container|member|member_exec|supervisor)|clock/member_clock|network/forwarder|workload/(requests|app_processes))[.]c|src/harness/worker_pool/worker | never fork a program with threads: posix_spawn
pthread_(cancel|kill|detach|exit) | - | end a thread by its wake descriptor and join it
(strn?cpy|strn?cat|v?sprintf|gets|stpcpy) | - | core/base/text.h
v?snprintf | src/core/base/(text|require)[.]c | it truncates silently: text_format() or text_format_exact()
(s?rand|rand_r|s?random|[dejlmn]rand48|arc4random[a-z_]*) | - | core/base/rng.h is the only source of random numbers
(malloc|calloc|realloc|strn?dup|open_memstream) | src/runtime/threads/memory[.]c | the functions of runtime/threads/memory.h cannot fail
(rename(at2?)?|creat|freopen) | src/runtime/io/output_file[.]c | runtime/io/output_file.h replaces a file whole or not at all
alloca | - | everything is bounded: an array with a _MAX
signal | - | sigaction
u?sleep | - | wait in poll, with a deadline
(strtok|atoi|atoll?|atof|tmpnam|mktemp|tempnam|gmtime|localtime|ctime|asctime) | - | no error reporting, or not thread-safe: core/base/text.h, mkstemp, localtime_r
(setjmp|longjmp|siglongjmp) | - | return an error
assert | - | REQUIRE of core/base/require.h stays on in every build
(secure_)?getenv | src/(runtime/(io|session)|cli|tui|harness/worker_pool)/|src/systems/(node/(sandbox_io|member)|subject/session/adapter_file)[.]c | read the environment in io, session, cli or tui
(v?[fd]?printf|f?puts|f?putc|putchar|fwrite|perror) | src/(runtime/io/(print|output|output_file)|runtime/session/trace_file|harness/worker_pool/worker)[.]c|src/tui/draw/ | print() of runtime/io/print.h: untrusted text may contain escape sequences
(exit|_exit|_Exit|quick_exit|abort) | src/(runtime/(io/interrupt|threads/memory)|runtime/session/|cli/|harness/worker_pool/|tui/|web/)|src/systems/(node/(container|foreground|sandbox_io|member|member_exec|supervisor)|clock/member_clock|network/forwarder)[.]c | return an error, or REQUIRE'

# shellcheck disable=SC2046,SC2016
awk '
    function report(text) {
        print FILENAME ":" FNR ": " text
        bad = 1
    }
    # Returns the line without comments, and with literals replaced by "".
    function code_of(rest, kept, token) {
        while (rest != "") {
            if (in_comment) {
                if (!match(rest, /[*][/]/)) break
                in_comment = 0
            } else if (match(rest, /"([^"\\]|\\.)*"|\047([^\047\\]|\\.)*\047|[/][*]|[/][/]/)) {
                token = substr(rest, RSTART, 2)
                kept = kept substr(rest, 1, RSTART - 1) (token ~ /^[/]/ ? "" : "\"\"")
                if (token == "//") break
                in_comment = token == "/*"
            } else return kept rest
            rest = substr(rest, RSTART + RLENGTH)
        }
        return kept
    }
    BEGIN {
        rules = split(ENVIRON["CALLS"], rule, "\n")
        for (i = 2; i <= rules; i++) {
            split(rule[i], column, " [|] ")
            call[i] = "(^|[^A-Za-z0-9_.>])" column[1] "[ \t]*[(]"
            any_call = any_call (i > 2 ? "|" : "") call[i]
            place[i] = "^(" column[2] ")"
            instead[i] = column[3]
        }
    }
    FNR == 1 { in_comment = 0 }
    {
        columns = $0
        gsub(/[\200-\277]/, "", columns) # the later bytes of a UTF-8 character
        if (length(columns) > 100) report(length(columns) " columns, at most 100")
    }
    /\t/ { report("tab; use four spaces") }
    /[ \t\r]$/ { report("trailing whitespace") }
    /[Ii]n sync with/ { report("make both from one table, or assert that they agree") }
    FILENAME ~ /^(src|include).core.election./ && tolower($0) ~ /(^|[^a-z])(programs?|systems?|logs|subjects?)([^a-z]|$)/ {
        report("the election must not refer to other subjects: see core/trace/subject.h")
    }
    FILENAME !~ /^tests/ {
        code = code_of($0)
        if (code ~ /(^|[^a-z])(stood|signatures?|signers?|duty|beat|roster|chooser|complaints|rooms?|(un)?judged?|told|patience|stretch|gallery|world|anew)([^a-z]|$)/ &&
            code !~ /X[(]/)
            report("nonstandard name: use pre-vote, vote, leader write, heartbeat, membership, rng, diagnostics, capacity, checker, describe, timeout, interval, examples, cluster, again")
        gsub(/put(s|c|char)[(]([^",]+[?] "" : )?""/, "literal(", code)
        if (code ~ any_call) # prefilter: awk recompiles a regex whenever it changes
            for (i = 2; i <= rules; i++)
                if (code ~ call[i] && FILENAME !~ place[i]) report(instead[i])
    }
    END { exit bad }' $(find src include tests -name '*.[ch]' | sort)
