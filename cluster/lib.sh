# shellcheck shell=bash
# Shared functions of this repository's scripts: messages, progress, packages. Sourced, never run.

# This comes first, because macOS has a bash that cannot read all of the rest.
if [[ $(uname -s) != Linux ]]; then
    echo "Roost's nodes and these scripts need Linux. Run them in a virtual machine or a container with Debian 12." >&2
    exit 1
fi

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=cluster/building.sh
source "$root/cluster/building.sh"

say() {
    printf '%s\n' "$*"
}

fail() {
    printf '%s\n' "$*" >&2
    exit 1
}

# Prints the comment block at the head of the script, which is its help.
print_help() {
    sed -n '2,/^[^#]/{/^#/!q;s/^# \{0,1\}//;p}' "$1"
}

# Prints how long ago the given value of SECONDS was.
elapsed_since() {
    local seconds=$((SECONDS - $1))
    if ((seconds < 60)); then printf '%d s' "$seconds"; else printf '%d min %02d s' $((seconds / 60)) $((seconds % 60)); fi
}

# with_progress LABEL LOG COMMAND…: runs a command and writes its output to LOG. On a terminal it shows the time and
# the last line of output, elsewhere a line every 15 s. If the command fails, it shows the whole output. Returns the
# command's status.
with_progress() {
    local label=$1 log=$2 started=$SECONDS reported=$SECONDS status=0 pid tick=0 line
    local spinner=('|' '/' '-' "\\")
    shift 2
    mkdir -p "$(dirname "$log")"
    [[ -t 1 ]] || say "$label …"
    "$@" >"$log" 2>&1 </dev/null &
    pid=$!
    # A background command does not receive Ctrl-C.
    trap 'kill_tree "$pid"; exit 130' INT
    trap 'kill_tree "$pid"; exit 143' TERM
    while kill -0 "$pid" 2>/dev/null; do
        if [[ -t 1 ]]; then
            line="${spinner[tick++ % 4]} $label ($(elapsed_since "$started")) $(last_line "$log")"
            printf '\r\033[K%s' "${line:0:$(($(terminal_columns) - 1))}"
        elif ((SECONDS - reported >= 15)); then
            reported=$SECONDS
            say "  $(elapsed_since "$started"): $(last_line "$log")"
        fi
        sleep 0.2
    done
    wait "$pid" || status=$?
    trap - INT TERM
    [[ ! -t 1 ]] || printf '\r\033[K'
    if ((status == 0)); then
        say "✓ $label ($(elapsed_since "$started"))"
    else
        cat "$log"
        say "✗ $label failed after $(elapsed_since "$started") with status $status. Full output: $log"
    fi
    return "$status"
}

# kill_tree PID: SwiftPM's compilers have process groups of their own, and would outlive it.
kill_tree() {
    local children child
    children=$(cat /proc/"$1"/task/*/children 2>/dev/null) || true
    kill "$1" 2>/dev/null || true
    for child in $children; do kill_tree "$child"; done
}

last_line() {
    tail -c 800 "$1" 2>/dev/null | tr '\r' '\n' | tr -d '\000-\010\013-\037' | grep -avE '^(\s*$|remark: |warning: ignoring )' | tail -n 1 || true
}

terminal_columns() {
    local size
    size=$(stty size 2>/dev/null </dev/tty) || size="24 80"
    size=${size#* }
    if ((size > 20)); then say "$size"; else say 80; fi
}

is_installed() {
    [[ $(dpkg-query -W -f='${db:Status-Abbrev}' "$1" 2>/dev/null) == ?i* ]]
}

# Prints nothing if all are installed.
install_packages() {
    "$root/cluster/apt-install" "$@"
}

# http_status HOST PORT PATH: prints the status of a GET request. Uses only bash, because a fresh machine has no curl.
http_status() {
    local line
    line=$(
        exec 2>/dev/null
        exec 3<>"/dev/tcp/$1/$2" || exit 1
        printf 'GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' "$3" >&3
        timeout 3 head -n 1 <&3
    ) || return 1
    [[ $line =~ ^HTTP/1\.[01]\ ([0-9]{3}) ]] || return 1
    say "${BASH_REMATCH[1]}"
}
