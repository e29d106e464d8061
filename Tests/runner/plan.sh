# shellcheck shell=bash
# Which checks run, and when. Sourced by Tests/run.
#
# Checks that run side by side need their own ports. Those of this folder and of Tests/sample-app are 17400 to 17599;
# Tests/harness/ports.py lists the others. The Swift tests find free ones.

# size: the option that makes a script run at its full size.
size=()
build="Building everything and its tests (release)"

build_everything() {
    step "$build" build_release "$build" --build-tests
}

# Before the build

architecture() {
    check "Architecture tests" architecture_tests
}

linters() {
    check "Installing linters" install_for_linters
    check "Swift format" lint_format
    check_with shellcheck "Shell scripts" lint_scripts
    check_with python3-pip "Python and JavaScript" Tests/lint/run
    check_with node-typescript "Types of the browser client" tsc -p Tests/web
}

# During the build

during_build() {
    ${quick:?} || check "Installing for real nodes" install_for_real_nodes
    check "Installing for the other checks" install_for_other_checks
    check_with "nodejs node-typescript" "Modules of the browser client" node Tests/web/run.js
    check_with "nodejs chromium" "The same modules in Chromium" node Tests/web/browser.js chromium
}

# After the build

# Swift tests in one process share a few threads. Those that compute for seconds would hold up those that wait.
shells='Roost(Transport|Connection|Client|Storage|Server|S3|PushSender)'
simulators='Roost(Device)?Simulator'

# One lane runs these, because most of them use all cores.
computing_checks() {
    check "Tests of pure code" swift_tests release --skip "^(Cluster|Architecture|$shells|$simulators)Tests\."
    check "Simulations and mutants" swift_tests release --filter "^${simulators}Tests\."
    check "A seed gives the same run in two processes" same_trace_twice
    check "One hundred simulated clusters" "${bin:?}/roost-sim" --seeds 1001..1100
    check "Simulated regions" "$bin/roost-sim" --regions --short --seeds 1..50
    check "Encrypting clients that are killed" "$bin/roost-sim" devices --seeds 1..1000
    check "The same in simulated clusters" "$bin/roost-sim" devices --cluster --seeds 1..10
    check "A sender that leaves out a number" "$bin/roost-sim" devices --cluster --seeds 53..53
    check "A reader that passes such a number" "$bin/roost-sim" --cache 0 --short --seeds 2552..2552
    check_with valgrind "Instruction counts of the hot path" env "ROOST_COUNTS_BIN=$bin/roost-counts" bench/counts --check
    check "More idle clients than the default cache holds" "$bin/roost-counts" --idle-clients 25000
    check "The backend for Apple's systems" Tests/cryptokit
    check "Links in the documentation" Tests/documentation --skip-build
    check "The table of benchmark results" "$bin/roost-bench" table --check
}

# real_nodes LABEL PATTERN: the suites of ClusterTests whose names begin with a match.
real_nodes() {
    $quick || check "Real nodes, suites $1" swift_tests release --filter '^ClusterTests\.' --skip "^[^/]*/(?!$2)[A-Z]"
}

# operator "PACKAGE…" LABEL SUITE: a suite of Tests/operators.
operator() {
    check_with "$1" "$2" "Tests/operators/$3/run" "${size[@]}" "${roost:?}"
}

operators() {
    operator "${packaging_packages[*]:?}" "The package and the image" package
    operator "pebble openssl" "Setting up and joining hosts" setup
    operator "pebble openssl" "Certificates by ACME and from files" https
    operator "zbar-tools libfaketime" "Invitations, reset links and released names" sign-up
    operator python3 "Lists, imports, reports and the operators' record" accounts
    operator openssl "Settings as people write them" settings
    operator python3-pip "Single sign-on" single-sign-on
    operator "prometheus iproute2 openssl strace libfaketime python3-pip" "Alerts and the game day" game-day
    operator python3 "The overview and its first sentence" overview
    operator python3 "Drains and rolling upgrades" drain
    operator python3 "Links between regions" region-links
    operator "python3-pip openssl" "Linking regions and moving users" regions
    check_with "chromium python3-pip" "A traveller's browser" in_own_network Tests/web/app/travelling "$roost"
    operator python3-pip "Backups and their faults" backup
    operator "pebble python3-pip" "Restores, with files and secrets" restoring
    operator "chromium python3-pip" "Devices go on after a restore" restored
    check_with "chromium python3-pip openssl" "Operators use the dashboard" \
        in_own_network Tests/web/app/dashboard "${size[@]}" "$roost"
    check_with "chromium python3-pip" "People join in the browser" \
        in_own_network Tests/web/app/joining "${size[@]}" "$roost"
}

# as_root "PACKAGE…" LABEL COMMAND…: a check that makes its own network.
as_root() {
    if ((EUID == 0)); then check_with "$@"; else skip "$2" "Network namespaces need root."; fi
}

# regions_under_faults LABEL [--long]
regions_under_faults() {
    as_root "iproute2 vde-switch vde-wirefilter" "$1" "$bin/roost-nemesis" --regions --roost "$roost" "${@:2}"
}

# Several lanes share these, so the longest come first.
waiting_checks() {
    check_with "chromium python3-pip" "People use the browser client, first half" \
        in_own_network Tests/web/app/run --half 1 "${size[@]}" "${roost:?}"
    check_with "chromium python3-pip" "People use the browser client, second half" \
        in_own_network Tests/web/app/run --half 2 "${size[@]}" "$roost"
    real_nodes "A to F" '[A-F]'
    real_nodes "H to O" '[H-O]'
    real_nodes "P to S" '[P-S]'
    real_nodes "G and T to Z" '[^A-FH-S]'
    check_with "python3-pip openssl" "Push notifications and webhooks" Tests/push/run "$roost"
    check_with "tcpdump openssl curl libfaketime" "TLS and the cluster key" env "ROOST_BIN=$roost" Tests/security/run
    operators
    as_root "chromium coturn iproute2 python3-pip" "People call each other" Tests/web/app/calling "${size[@]}" "$roost"
    $quick || regions_under_faults "Regions under faults"
    check "Tests with sockets and disks" swift_tests release --filter "^${shells}Tests\."
    check_with "chromium libfaketime python3-pip" "Data of earlier releases" in_own_network Tests/released/run "$roost"
    check "The sample app" env "ROOST_BIN=$roost" Tests/sample-app "${size[@]}"
    check_with nodejs "Browser client with a real node" node Tests/web/with-node.js "$roost"
    check_with python3-pip "Encryption against the Python reference" \
        env "ROOST_BIN=$roost" Tests/encryption/run "${size[@]}"
    check_with python3-pip "The first message to a large group" Tests/encryption/large-group "$roost" "${size[@]}"
    check "Every benchmark for a second" tiny_benchmarks
    check_with iproute2 "A population of idle accounts" tiny_population
    check_with "webkit2gtk-driver xvfb python3-pip" "People use the browser client in WebKit" \
        in_own_network Tests/web/app/run --webkit "$roost"
    check_with "firefox-esr python3-pip" "A notification in Firefox without a tab" \
        in_own_network Tests/push/firefox "$roost"
    check_with "python3-pip curl" "Uploads by other clients while nodes are killed" \
        Tests/media/tus-clients "${size[@]}" "$roost"
    check_with "nginx haproxy" "Files with a faulty S3, proxies and the rules of TUS" Tests/media/run "$roost"
    check "Files are compared by digests" Tests/media/upkeep "$roost"
    check_with python3-pip "Names of earlier releases" Tests/released/surface "$bin"
    check_with node-typescript "Browser client as it is served" node Tests/web/served.js "$roost"
    check_with strace "No message is sent before its sync" env "ROOST_BIN=$roost" Tests/synced-before-sent
}

# When the lanes have ended, because other work changes its counts.
last_checks() {
    check "System calls for a message at full speed" bench/calls "$roost" --bench "$bin/roost-bench"
}

# With --long, when all else is done. It prints the report as well, because its numbers are the purpose of the run.
under_fire() {
    check_with "chromium firefox-esr webkit2gtk-driver xvfb gstreamer1.0-libav pulseaudio python3-pip" \
        "Voice and video in three engines" Tests/web/app/players "$roost"
    check "Real nodes under faults" "$bin/roost-nemesis" --long --roost "$roost" --json "${logs:?}/nemesis.json"
    sed -n '/^long form/,$p' "$logs/Real-nodes-under-faults.log"
    regions_under_faults "Regions under long faults" --long
    ((EUID != 0)) || sed -n '/^three regions/,$p' "$logs/Regions-under-long-faults.log"
}
