# shellcheck shell=bash
# Starts and stops the servers for bench/compare. Source it after cluster/lib.sh and cluster/nodes.sh; do not run it.

# The directory for all of their data.
work=$root/bench/.run/compare
# The ports of the relay, Mosquitto and ejabberd. The last two are also in bench/peers.
relay_port=19390
mosquitto_port=11883
ejabberd_port=15222
# Each server of NATS also takes the next port, for its routes.
nats_ports=(14222 14232 14242)

# The running processes of other servers than Roost, and the latest of them.
servers=()
server=""

# start_server NAME PORT COMMAND…: runs the command in a separate directory and waits until it listens.
start_server() {
    local name=$1 port=$2 deadline=$((SECONDS + 60))
    shift 2
    port_is_free "$port" || fail "Port $port, which $name needs, is used by another program"
    mkdir -p "$work/$name"
    (
        ulimit -Sn "$(ulimit -Hn)" 2>/dev/null || true
        cd "$work/$name"
        exec "$@" >log 2>&1 </dev/null 8>&-
    ) &
    server=$!
    servers+=("$server")
    while port_is_free "$port"; do
        if ! kill -0 "$server" 2>/dev/null || ((SECONDS >= deadline)); then
            tail -n 20 "$work/$name/log" >&2
            fail "$name does not listen on port $port; its log is $work/$name/log"
        fi
        sleep 0.1
    done
}

stop_server() {
    local deadline=$((SECONDS + 30))
    for server in "${servers[@]}"; do
        kill -TERM "$server" 2>/dev/null || true
        while kill -0 "$server" 2>/dev/null && ((SECONDS < deadline)); do sleep 0.1; done
        kill -KILL "$server" 2>/dev/null || true
        wait "$server" 2>/dev/null || true
    done
    servers=()
    server=""
}

start_relay() {
    start_server relay "$relay_port" "$bench" relay --port "$relay_port"
}

start_mosquitto() {
    mkdir -p "$work/mosquitto"
    # The name and the password of every client of roost-bench.
    mosquitto_passwd -c -b "$work/mosquitto/passwords" bench bench-password
    start_server mosquitto "$mosquitto_port" mosquitto -c "$root/bench/peers/mosquitto/mosquitto.conf"
}

# start_ejabberd [CONFIGURATION]: like ejabberdctl, but without a node name, so that no name server (epmd) keeps running.
start_ejabberd() {
    local modules
    modules=$(dirname "$(dpkg-query -L ejabberd | grep '/ejabberd-[^/]*$' | sed -n 1p)")
    mkdir -p "$work/ejabberd"
    # Included files are found in the working directory.
    cp "$root"/bench/peers/ejabberd/*.yml "$work/ejabberd"
    EJABBERD_CONFIG_PATH=$work/ejabberd/${1:-ejabberd.yml} EJABBERD_LOG_PATH=$work/ejabberd/ejabberd.log \
        ERL_LIBS=$modules ERL_MAX_PORTS=32000 ERL_MAX_ETS_TABLES=1400 ERL_CRASH_DUMP_BYTES=0 \
        start_server ejabberd "$ejabberd_port" erl -noinput -args_file "$root/bench/peers/ejabberd/vm.args" \
        -mnesia dir "\"$work/ejabberd/database\"" -s ejabberd
}

nats=${NATS_SERVER:-$work/nats-package/usr/sbin/nats-server}

# Only NATS 2.10 and later can sync each message. Debian 12 has 2.9, so this unpacks the package of Debian 13.
unpack_nats() (
    local home=$work/nats-package keys=/usr/share/keyrings/debian-archive-keyring.gpg
    local apt=(apt-get -qq -o "Dir::Etc::SourceList=$home/sources.list" -o Dir::Etc::SourceParts=-
        -o "Dir::State::Lists=$home/lists" -o "Dir::Cache=$home" -o Acquire::Languages=none)
    mkdir -p "$home/lists/partial" && cd "$home" || exit
    say "deb [signed-by=$keys] http://deb.debian.org/debian trixie main" >sources.list
    "${apt[@]}" update && "${apt[@]}" download nats-server && dpkg-deb -x nats-server_*.deb .
)

ensure_nats() {
    [[ -n ${NATS_SERVER:-} || -x $nats ]] || unpack_nats || true
    nats=$(realpath -m "$nats")
    [[ $("$nats" --version 2>/dev/null) =~ \ v(2\.[1-9][0-9]|[3-9]) ]] ||
        fail "$nats is no nats-server 2.10 or later: set NATS_SERVER to one, or leave it out with --only"
}

# Fails until the servers have elected a leader.
create_stream() (
    local stream
    stream=$(<"$root/bench/peers/nats/stream.json")
    exec 3<>"/dev/tcp/127.0.0.1/${nats_ports[0]}"
    printf '%s\r\n' 'CONNECT {"verbose":false,"user":"bench","pass":"bench-password"}' 'SUB answer 1' \
        "PUB \$JS.API.STREAM.CREATE.people answer ${#stream}" "$stream" >&3
    timeout 2 grep -q '"leader"' <&3
)

# start_nats NAME: three fresh servers with one stream. NAME is nats or nats-unsynced.
start_nats() {
    local port routes="" sync=always deadline=$((SECONDS + 60))
    [[ $1 == nats ]] || sync='"2m"'
    rm -rf "${work:?}/$1"
    for port in "${nats_ports[@]}"; do routes+=",nats://127.0.0.1:$((port + 1))"; done
    for port in "${nats_ports[@]}"; do
        NATS_SYNC=$sync start_server "$1/$port" "$port" "$nats" -c "$root/bench/peers/nats/nats.conf" \
            --name "n$port" --addr 127.0.0.1 --port "$port" \
            --cluster_name bench --cluster "nats://127.0.0.1:$((port + 1))" --routes "${routes#,}"
    done
    until create_stream; do
        ((SECONDS < deadline)) || fail "NATS creates no stream; its logs are in $work/$1"
        sleep 0.1
    done
}

# A cluster has a name with its size: roost-3, roost-3-reading, or roost-3-before for the older program in $before.

# port_of_cluster NAME
port_of_cluster() {
    local port=$((19000 + 100 * ${1//[^0-9]/}))
    case $1 in
    *-before) say $((port + 50)) ;;
    *-reading) say $((port + 400)) ;;
    *) say "$port" ;;
    esac
}

# with_nodes NAME COMMAND…: runs a script of cluster/ on one of the comparison's own clusters.
with_nodes() {
    local name=$1 program=$roost
    shift
    [[ $name != *-before ]] || program=${before:?}
    env ROOST_BIN="$program" ROOST_CLUSTER_DIR="$work/$name" ROOST_CLUSTER_PORT="$(port_of_cluster "$name")" "$@" 8>&-
}

running_clusters=()

# start_nodes NAME
start_nodes() {
    running_clusters+=("$1")
    # The last run may have used a newer program, whose data this one cannot open.
    [[ $1 != *-before ]] || rm -rf "${work:?}/$1"
    with_nodes "$1" "$root/cluster/up" "${1//[^0-9]/}" >"$work/$1.log" 2>&1 || {
        tail -n 20 "$work/$1.log" >&2
        fail "Roost's nodes do not start; their output is in $work/$1.log"
    }
}

# stop_cluster NAME
stop_cluster() {
    with_nodes "$1" "$root/cluster/down" >"$work/$1.log" 2>&1 || true
}

stop_nodes() {
    local name
    for name in "${running_clusters[@]}"; do stop_cluster "$name"; done
    running_clusters=()
}

# node_urls NAME: the addresses of that cluster's nodes, separated by commas.
node_urls() {
    local number text=""
    for ((number = 0; number < ${1//[^0-9]/}; number++)); do
        text+=",http://127.0.0.1:$(($(port_of_cluster "$1") + 10 * number))"
    done
    say "${text#,}"
}
