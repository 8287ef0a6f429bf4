# Helpers for transcripts about hand-built traces of real systems.

# system [KEY=JSON...] < SCRIPT: the trace of a real system; see trace_by_hand.py.
system() { tests/tools/trace_by_hand.py 'timeouts="default"' "$@"; }

# each_interface SCRIPT [KEY=JSON...]: writes a trace for each way to observe a system, with the header that it gets.
# The script's lines `served NODE FROM` become writes, or lines of work, where there are any.
each_interface() {
    sed 's/[0-9.]* served [^;]*//g' <<< "$1" | system overlap_us=2000000 "${@:2}" > state.jsonl
    system clients=true "${@:2}" <<< "${1//served/wrote}; 60 read" > client.jsonl
    system overlap_us=1000000 'works="batch"' "${@:2}" <<< "${1//served/works}" > works.jsonl
}

# verdicts [OPTION...] TRACE...: the verdicts and the violations, without their places in the traces.
verdicts() { ringleader explain -q "$@" | sed -nE '/^[A-Z]+ +[a-z-]*(\.jsonl)?:/p; s/^ .*: (violated at)/      \1/p'; }
