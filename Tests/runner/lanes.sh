# shellcheck shell=bash
# Runs checks side by side and sums up their results. Sourced by Tests/run, after cluster/lib.sh.
#
# Lanes are separate processes, so each check leaves its result in a file of $results. The first line has the second at
# which it began, its seconds, its CPU seconds, and the numbers of passed, failed and skipped tests. The second has its
# label.

logs=${root:?}/.build/roost-tests
results=$logs/results
begun=$SECONDS
lanes=()

forget_results() {
    rm -rf "$results"
    mkdir -p "$results"
}

# The name of a check's files, without a suffix.
file_name() {
    say "${1//[^[:alnum:]]/-}"
}

# check LABEL COMMAND…: runs a check. Bash ignores `set -e` in COMMAND: functions join their commands with &&.
# Its output goes to the file $log. It counts as one test, unless it writes its own three numbers to the file $tally. If
# it writes to the file $digest, a failure shows that instead of all output.
check() {
    local label=$1 name started=$SECONDS status=0 cpu counts log tally digest TIMEFORMAT='%0U+%0S'
    shift
    name=$(file_name "$label")
    # In a queue, the first lane that reaches a check runs it.
    mkdir "$results/$name" 2>/dev/null || return 0
    log=$logs/$name.log
    tally=$results/$name/tally
    digest=$results/$name/digest
    say "$label …"
    cpu=$({ time "$@" >"$log" 2>&1 </dev/null; } 2>&1) || status=$?
    counts="$((status == 0)) $((status != 0)) 0"
    [[ ! -s $tally ]] || counts=$(<"$tally")
    # The shell's notice of a signal comes before the times.
    record "$label" "$started" "$((${cpu##*$'\n'}))" "$counts"
    if ((status == 0)); then
        say "✓ $label ($(elapsed_since "$started"))"
    else
        [[ -s $digest ]] || cp "$log" "$digest"
        # One write, so that the lines of other lanes do not come between.
        say "$(tr -d '\0' <"$digest")
✗ $label failed after $(elapsed_since "$started") with status $status. Full output: $log"
    fi
}

# record LABEL STARTED CPU COUNTS
record() {
    local folder
    folder=$results/$(file_name "$1")
    mkdir -p "$folder"
    printf '%s\n' "$(($2 - begun)) $((SECONDS - $2)) $3 $4" "$1" >"$folder/result"
}

# step LABEL COMMAND…: the same for a command that shows its own progress, while no lane runs that could disturb it.
step() {
    local label=$1 started=$SECONDS status=0 TIMEFORMAT='%0U+%0S'
    shift
    { time in_subshell "$@" 2>&3; } 3>&2 2>"$results/cpu" || status=$?
    record "$label" "$started" "$(($(tail -n 1 "$results/cpu")))" "0 $((status != 0)) 0"
}

# The command may end with `fail`, which must not end the run.
in_subshell() {
    ("$@")
}

# skip LABEL ADVICE: records a check that this user cannot run.
skip() {
    mkdir "$results/$(file_name "$1")" 2>/dev/null || return 0
    say "- Not checked: $1. $2"
    record "$1" "$SECONDS" 0 "0 0 1"
}

# lane FUNCTION…: runs these lists of checks in the background, one after the other. Several lanes may share a list.
lane() {
    # With a process group of its own, a lane can be stopped together with all that it has started.
    set -m
    (for list in "$@"; do "$list"; done) </dev/null &
    lanes+=("$!")
    set +m
    trap 'stop_lanes; exit 130' INT
    trap 'stop_lanes; exit 143' TERM HUP
}

stop_lanes() {
    ((${#lanes[@]} == 0)) || kill -TERM -- "${lanes[@]/#/-}" 2>/dev/null || true
}

wait_for_lanes() {
    local pid
    for pid in "${lanes[@]}"; do
        wait "$pid" || record "Lane $pid, which ended before its checks" "$SECONDS" 0 "0 1 0"
    done
    lanes=()
}

# Prints one line for each result, in the order of their starts.
all_results() {
    local file
    for file in "$results"/*/result; do paste -s -d ' ' "$file"; done | sort -n
}

# has_failed LABEL
has_failed() {
    awk 'NR == 1 { exit $5 == 0 }' "$results/$(file_name "$1")/result"
}

has_failures() {
    all_results | awk '$5 > 0 { found = 1 } END { exit !found }'
}

# Prints the times and the failures, and ends the run. A long output is often cut in the middle, so the end repeats the
# names of failed tests.
finish() {
    local passed=0 failed=0 skipped=0 failures=() start seconds cpu passes fails skips label summary
    printf '\n%6s %6s %6s  %s\n' START TOOK CPU CHECK
    while read -r start seconds cpu passes fails skips label; do
        printf '%3d:%02d %3d:%02d %3d:%02d  %s\n' $((start / 60)) $((start % 60)) $((seconds / 60)) $((seconds % 60)) \
            $((cpu / 60)) $((cpu % 60)) "$label"
        passed=$((passed + passes))
        failed=$((failed + fails))
        skipped=$((skipped + skips))
        ((fails > 0)) || continue
        failures+=("$label")
        mapfile -t -O "${#failures[@]}" failures < <(
            sed -n 's/^✘ Test \(.*\) recorded an issue/  \1/p; s/^✗ /  /p' "$logs/$(file_name "$label").log" 2>/dev/null |
                cut -c 1-240 | head -n 10
        )
    done < <(all_results)
    say ""
    if ((failed > 0)); then
        say "Failed:"
        printf '  %s\n' "${failures[@]}"
    fi
    summary="Took $(elapsed_since "$begun")."
    ((skipped == 0)) || summary+=" $skipped skipped."
    ((failed == 0)) || summary+=" Logs: $logs"
    say "$summary"
    say "$passed passed, $failed failed"
    exit $((failed > 0))
}
