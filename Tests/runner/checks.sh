# shellcheck shell=bash
# The checks that are too short for a script of their own. Sourced by Tests/run.

bin=${root:?}/.build/release

lint_format() {
    find Package.swift Sources Tests bench -name '*.swift' ! -name '*.pb.swift' ! -path '*/.build/*' -print0 |
        xargs -0 swift format lint --strict --parallel
}

# Scripts are files without a suffix that begin with a shell's name. Files that they source are checked with them.
lint_scripts() {
    local scripts
    mapfile -t scripts < <(grep -rlE --exclude='*.*' '^#!.*\b(ba)?sh$' cluster bench Tests Sources .ci)
    printf '%s\n' "${scripts[@]}"
    shellcheck --external-sources --check-sourced "${scripts[@]}"
}

# in_own_network COMMAND…: Chromium aborts its requests whenever an address of the machine changes, and root's tests
# with simulated hosts add and remove addresses.
in_own_network() {
    if ((EUID == 0)); then unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$@"; else "$@"; fi
}

architecture_tests() {
    build_only ArchitectureTests && swift_tests debug
}

# Each process seeds its hash tables differently, so this finds results that depend on their order.
same_trace_twice() {
    local seed first second
    for seed in 5 17 42; do
        first=$("$bin/roost-sim" --seed "$seed" | sed -n 1p)
        second=$("$bin/roost-sim" --seed "$seed" | sed -n 1p)
        echo "$first"
        [[ -n $first && $first == "$second" ]] || { echo "$second"; return 1; }
    done
}

# Runs each benchmark for a second on a separate node, so that none of them breaks unnoticed.
tiny_benchmarks() {
    local directory node url=http://127.0.0.1:17400
    directory=$(mktemp -d)
    local accounts=(--credentials "$directory/credentials")
    # Parallel sign-ups are hashed only with idle processor time, so they must be cheap on a busy machine.
    "$bin/roost" node --name tiny --data "$directory/data" --listen 127.0.0.1:17400 --peer-listen 127.0.0.1:17401 \
        --password-cost 4 &
    node=$!
    # shellcheck disable=SC2064
    trap "kill $node; wait $node; rm -rf '$directory'" RETURN
    init_single_node 17400 || return
    "$bin/roost-bench" floor --pairs 4 --window 2 --seconds 1 --warmup 0 &&
        "$bin/roost-bench" floor --pairs 4 --rate 400 --seconds 1 --warmup 0 &&
        "$bin/roost-bench" pairs --nodes "$url" --pairs 2 --window 2 --seconds 1 --warmup 0 "${accounts[@]}" &&
        "$bin/roost-bench" idle --nodes "$url" --sockets 4 --seconds 1 "${accounts[@]}" &&
        "$bin/roost-bench" offline --nodes "$url" --users 2 --messages 20 --writers 2 --cleaning-seconds 1 "${accounts[@]}" &&
        "$bin/roost-bench" sweep --nodes "$url" --pairs 2 --seconds 1 --start 20 --most 20 "${accounts[@]}" &&
        "$bin/roost-bench" mixed --nodes "$url" --people 4 --rate 20 --seconds 2 --leaving 20 \
            --html "$directory/mixed.html" "${accounts[@]}" &&
        "$bin/roost-bench" client --node "$url" --messages 5 --history 100 --directory "$directory" &&
        # Two seconds are too short to compare latencies.
        "$bin/roost-bench" hostile --nodes "$url" --people 4 --rate 20 --seconds 2 --leaving 0 --accounts 2 \
            --strangers 4 --only "idle after,types to,slow head" --ratio-max 1000 "${accounts[@]}"
}

# Accounts that are only on disk must be whole after restarts, a join, a leave and the cleaner's work.
tiny_population() {
    ROOST_BIN=${roost:?} "$bin/roost-bench" population --accounts 500 --people 5 --seconds 1 --rest 0 --sample 5 \
        --slots 16 --port 20950 --directory "$(mktemp -d)" --phases restart,join,leave,check,cleaner
}
