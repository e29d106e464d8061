# shellcheck shell=bash
# The nodes of the local cluster: names, ports, processes. Sourced after lib.sh, never run.

# Set both variables to run a second cluster beside the first.
run_dir=$(realpath -m "${ROOST_CLUSTER_DIR:-$root/cluster/.run}")
first_port=${ROOST_CLUSTER_PORT:-7400}
# A further region of ./cluster/up --regions has its ports noted.
if [[ -s $run_dir/port ]]; then read -r first_port <"$run_dir/port"; fi
nodes_max=50
# More options for the nodes that `launch` starts.
node_options=()
# The network and subnet of a cluster with simulated hosts (./cluster/up --hosts); empty for nodes on loopback.
network=""
subnet=""
if [[ -s $run_dir/network ]]; then read -r network subnet <"$run_dir/network"; fi

# remember_program PROGRAM: the other scripts go on with it.
remember_program() {
    local kind=optimized
    if is_draft "$1"; then kind=draft; fi
    say "$kind $(realpath --no-symlinks --relative-base "$root" "$1")" >"$run_dir/program"
}

# Chooses the cluster's own kind of build, and its own roost unless ROOST_BIN names another.
recall_program() {
    local kind program
    [[ -s $run_dir/program ]] || return 0
    read -r kind program <"$run_dir/program"
    [[ $program == /* ]] || program=$root/$program
    choose_build "$kind"
    roost=${ROOST_BIN:-$program}
}

# The same, for a script that needs the program. Builds it if it was deleted.
require_program() {
    recall_program
    [[ ! -x $roost ]] || return 0
    [[ -n ${ROOST_BIN:-} || $roost == "${built:?}/roost" ]] ||
        fail "This cluster's program $roost is gone. Name another in ROOST_BIN, or build one: $(up_command)"
    ensure_roost
}

# The command that starts a cluster of the chosen build.
up_command() {
    if [[ ${build_kind:?} == draft ]]; then say "./cluster/up --draft"; else say ./cluster/up; fi
}

client_port() {
    if [[ -n $network ]]; then say 7400; else say $((first_port + 10 * ($1 - 1))); fi
}

client_host() {
    if [[ -n $network ]]; then say "$subnet.$1"; else say 127.0.0.1; fi
}

client_url() {
    say "http://$(client_host "$1"):$(client_port "$1")"
}

# open_network: creates the network of a new cluster with simulated hosts.
open_network() {
    local address
    network=c$(printf '%x' "$((RANDOM * 32768 + RANDOM))")
    "$root/cluster/hosts" open "$network"
    read -r address _ < <("$root/cluster/hosts" address "$network" 1)
    subnet=${address%.*}
    mkdir -p "$run_dir"
    say "$network $subnet" >"$run_dir/network"
}

# on_host NUMBER COMMAND…: runs a command on the node's host.
on_host() {
    local number=$1
    shift
    if [[ -n $network ]]; then "$root/cluster/hosts" run "$network" "$number" "$@"; else "$@"; fi
}

# operate NUMBER COMMAND…: runs an operator's command against this node.
operate() {
    local number=$1
    shift
    on_host "$number" "$roost" "$@" --data "$run_dir/n$number/data"
}

# urls NUMBER…: the client URLs of these nodes, separated by commas.
urls() {
    local number text=""
    for number in "$@"; do text+=",$(client_url "$number")"; done
    say "${text#,}"
}

# seeds NUMBER…: the peer addresses of these nodes, separated by commas.
seeds() {
    local number text=""
    for number in "$@"; do text+=",$(client_host "$number"):$(($(client_port "$number") + 1))"; done
    say "${text#,}"
}

# in_other_regions COMMAND…: runs a script for each further region.
in_other_regions() {
    local directory
    for directory in "$run_dir"/regions/*; do
        [[ -s $directory/nodes ]] || continue
        say ""
        say "Region ${directory##*/}:"
        ROOST_CLUSTER_DIR=$directory "$@"
    done
}

require_count() {
    [[ $1 =~ ^[1-9][0-9]?$ && $1 -le $nodes_max ]] || fail "'$1' is not a valid number of nodes: 1 to $nodes_max"
}

# Reads the numbers of all nodes into `numbers`; none before the first `up`.
read_numbers() {
    numbers=()
    if [[ -s $run_dir/nodes ]]; then read -r -a numbers <"$run_dir/nodes"; fi
}

# write_numbers NUMBER…: saves them for the next script.
write_numbers() {
    mkdir -p "$run_dir"
    say "$*" >"$run_dir/nodes"
}

# require_node NAME: sets `number` and `numbers`. Fails with the list of nodes if there is no such node.
require_node() {
    local names
    read_numbers
    ((${#numbers[@]} > 0)) || fail "There is no cluster yet. Start one: ./cluster/up --draft"
    names=("${numbers[@]/#/n}")
    [[ $# -eq 1 && -n $1 ]] || fail "Give the name of one node: ${names[*]}"
    [[ " ${names[*]} " == *" $1 "* ]] || fail "There is no node '$1'. The nodes are: ${names[*]}"
    number=${1#n}
}

# Prints the time at which a process started, in ticks since boot. With the process id it identifies a process uniquely.
start_ticks() {
    local stat
    stat=$(cat "/proc/$1/stat" 2>/dev/null) || return 1
    # Count the fields after the command's name, which may contain spaces.
    read -r -a stat <<<"${stat##*) }"
    say "${stat[19]}"
}

# live_pid NUMBER: the process id of the node if it runs.
live_pid() {
    pid_in "$run_dir/n$1"
}

# pid_in DIRECTORY: the id of the process that detach has started there, if it runs. Detects reused process ids.
pid_in() {
    local directory=$1 pid ticks
    read -r pid ticks 2>/dev/null <"$directory/pid" || return 1
    [[ $(start_ticks "$pid") == "$ticks" ]] || return 1
    [[ $(tr '\0' ' ' <"/proc/$pid/cmdline" 2>/dev/null) == *" --data $directory/data "* ]] || return 1
    # A zombie keeps its process id.
    [[ $(sed -n 's/^State:\t\(.\).*/\1/p' "/proc/$pid/status" 2>/dev/null) != Z ]] || return 1
    say "$pid"
}

is_live() {
    live_pid "$1" >/dev/null
}

# first_answering NUMBER…: the first of these nodes that is ready.
first_answering() {
    local number
    for number in "$@"; do
        is_live "$number" && is_answering "$number" /readyz && say "$number" && return
    done
    return 1
}

# launch NUMBER SEED…: starts the node.
launch() {
    local number=$1 directory=$run_dir/n$1
    shift
    mkdir -p "$directory"
    local listen=127.0.0.1 command=("$roost")
    if [[ -n $network ]]; then
        # A reboot removes the network.
        "$root/cluster/hosts" address "$network" "$number" >/dev/null 2>&1 || open_network
        listen=0.0.0.0
        command=("$root/cluster/hosts" run "$network" "$number" "$roost")
        [[ -e /run/netns/$network-$number ]] || "$root/cluster/hosts" add "$network" "$number"
    fi
    [[ -n $network ]] || port_is_free "$(client_port "$number")" ||
        fail "Another program uses port $(client_port "$number") of n$number. To use other ports: ROOST_CLUSTER_PORT=$((first_port + 1000)) $(up_command)"
    [[ -e $run_dir/cluster.key ]] || "$roost" key new "$run_dir/cluster.key" >/dev/null
    detach "$directory" "${command[@]}" node --name "n$number" --data "$directory/data" \
        --listen "$listen:$(client_port "$number")" --peer-listen "$listen:$(($(client_port "$number") + 1))" \
        --cluster-key "$run_dir/cluster.key" --seeds "$(seeds "$@")" "${node_options[@]}"
}

# read_node_options NUMBER: sets `node_options` to those with which `launch` has started this running node.
read_node_options() {
    mapfile -d '' -t node_options < <(sed -z '1,/^--seeds$/d' "/proc/$(live_pid "$1")/cmdline" | sed -z 1d)
}

# detach DIRECTORY COMMAND…: starts a roost whose data is in DIRECTORY/data. It gets a new session, so that Ctrl-C does
# not stop it.
detach() {
    local directory=$1 pid tries
    shift
    mkdir -p "$directory"
    # A node with many sockets needs more open files than the shell's usual 1024.
    (
        ulimit -Sn "$(ulimit -Hn)" 2>/dev/null || true
        close_descriptors
        exec setsid "$@" >>"$directory/log" 2>&1 </dev/null
    ) &
    pid=$!
    disown "$pid"
    printf '%s %s\n' "$pid" "$(start_ticks "$pid" || say 0)" >"$directory/pid"
    # pid_in recognizes the process only after exec has made it roost.
    for ((tries = 0; tries < 100; tries++)); do
        pid_in "$directory" >/dev/null && return
        kill -0 "$pid" 2>/dev/null || return 0
        sleep 0.02
    done
}

# Closes inherited descriptors. A node outlives this script: it would hold the lock of these scripts, and pipes whose
# end a caller waits for.
close_descriptors() {
    local descriptor
    for descriptor in /proc/"$BASHPID"/fd/*; do
        descriptor=${descriptor##*/}
        if ((descriptor > 2)); then eval "exec $descriptor>&-"; fi
    done
}

port_is_free() {
    ! (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}

is_answering() {
    [[ $(http_status "$(client_host "$1")" "$(client_port "$1")" "$2") == 200 ]]
}

# wait_until SECONDS NUMBER PATH: waits until the node answers 200. Fails at once if its process has ended.
wait_until() {
    local deadline=$((SECONDS + $1))
    until is_answering "$2" "$3"; do
        is_live "$2" || { echo "n$2 has stopped"; return 1; }
        ((SECONDS < deadline)) || { echo "n$2 did not answer 200 to $3 within $1 s"; return 1; }
        sleep 0.1
    done
}

# wait_until_all PATH NUMBER…: waits up to 60 s for each of these nodes.
wait_until_all() {
    local path=$1 index
    shift
    for index in "$@"; do
        echo "waiting for n$index"
        wait_until 60 "$index" "$path" || { show_log_tail "$index"; return 1; }
    done
}

# wait_for_end NUMBER…: kills those of these stopping nodes that still run after 15 s.
wait_for_end() {
    local deadline=$((SECONDS + 15)) index pid
    for index in "$@"; do
        echo "waiting for n$index"
        while pid=$(live_pid "$index"); do
            if ((SECONDS >= deadline)); then
                echo "n$index did not stop in time and was killed"
                kill -KILL "$pid" 2>/dev/null || true
            fi
            sleep 0.1
        done
    done
}

show_log_tail() {
    echo "last lines of $run_dir/n$1/log:"
    tail -n 20 "$run_dir/n$1/log" 2>/dev/null | sed 's/^/    /'
}

# Lets only one script at a time change the cluster. Nodes close descriptor 9 when they start, like all others.
lock_cluster() {
    mkdir -p "$run_dir"
    exec 9>"$run_dir/lock"
    flock -n 9 || fail "Another ./cluster script is running ($run_dir/lock is locked). Wait until it has ended"
}
