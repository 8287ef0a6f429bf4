# Small logs for toy.logs, written as one table for all nodes.
tools=$PWD/tests/oracles/logs

# write_logs: each line of the input is "NAME MINUTES:SECONDS TEXT".  Appends the text to NAME.log
# in a new current directory, at that time after 10 o'clock.
write_logs() {
    local name time text
    cd "$(mktemp -d ./logs.XXXXXX)" || return

    while read -r name time text; do
        [[ $time == *.* ]] || time+=.000
        echo "2026-03-01 10:$time $text" >> "$name.log"
    done
}

# These explain the logs in the current directory, with any further options.
explain() { ringleader explain --rules "$tools/toy.logs" "$@" ./*.log*; }
terse() { "$tools/terse.py" --rules "$tools/toy.logs" "$@" ./*.log*; }

analyze() { write_logs && terse; }
