# Shell functions that print small results of a survey, as `--format json` does.

# run NAME EXIT DOWNTIME_SECONDS LOST_WRITES [MEMBERS [SUMMARY_MEMBERS]]
# A member that is given replaces the default, because the first of two counts.
run() {
    printf '{%s"name":"%s","group":"%s","position":%d,"seed":"1","exit":%d,"cause":"passed","t_us":1,"reason":"",' \
        "${5:+$5,}" "$1" "$1" "$(printf %s "$1" | cksum | cut -c 1-6)" "$2"
    printf '"summary":{%s"failover_us":null,"downtime_us":%d,"split_brain_us":0,"lost_writes":%s},' "${6:+$6,}" $(($3 * 1000000)) "$4"
    printf '"fingerprint":null,"fault_began_us":1,"last_step_us":null,"longest_outage_us":null,'
    printf '"display":{"measured":true,"leadership":"moved"}}'
}

# kinds NAME...: the member of a run that names its kinds of failure
kinds() {
    local list
    list=$(printf ',"%s"' "$@")
    printf '"failure_kinds":[%s]' "${list#,}"
}

# list KEY NAME=VALUE[@NODE]...: a list of `inputs`, or a run's `settings`
list() {
    local key=$1 item value nodes items=
    for item in "${@:2}"; do
        value=${item#*=} nodes='"A","B"'
        [[ $value != *@* ]] || nodes=\"${value#*@}\"
        items+=",{\"name\":\"${item%%=*}\",\"value\":\"${value%@*}\",\"nodes\":[$nodes]}"
    done
    printf '"%s":[%s]' "$key" "${items#,}"
}

# survey RUN...: $head has further members, and $inputs those of `inputs`
survey() {
    local IFS=,
    printf '{"results_of":"survey",%s"program":"ringleader 1","command":"ringleader survey toy","subject":"Toy 1",' "${head:+$head,}"
    printf '"shard":1,"shards":1,"ending":"complete","executed":%d,"inputs":{%s},' $# "${inputs-}"
    printf '"totals":{"nodes":2,"fault_us":0,"repeats":1,"table_columns":15,"table_name_width":9},"runs":[%s]}\n' "$*"
}
