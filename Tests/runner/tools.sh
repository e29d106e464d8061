# shellcheck shell=bash
# Installs the programs that checks need. Sourced by Tests/run, after lanes.sh.

# Debian's packages for the checks before the build, for the tests with real nodes, and for all other checks.
linter_packages=(shellcheck nodejs node-typescript python3-pip)
node_packages=(haproxy nginx libfaketime strace iproute2 curl)
packaging_packages=(iproute2 podman crun groff-base haproxy binutils ca-certificates dpkg-dev python3 xz-utils)
other_packages=(chromium chromium-headless-shell firefox-esr webkit2gtk-driver xvfb valgrind tcpdump openssl libfaketime
    strace curl iproute2 haproxy nginx pebble zbar-tools prometheus coturn vde-switch vde-wirefilter
    "${packaging_packages[@]}")
long_packages=(debootstrap systemd-container libnss3-tools procps iptables gstreamer1.0-libav pulseaudio)

missing_packages() {
    local name
    for name in "$@"; do is_installed "$name" || say "$name"; done
}

# install_missing PACKAGE…: installs those that are missing. Only root can; others skip the checks that need them.
install_missing() {
    local missing policy=/usr/sbin/policy-rc.d status=0
    mapfile -t missing < <(missing_packages "$@")
    ((${#missing[@]} > 0 && EUID == 0)) || return 0
    [[ ! -e $policy ]] || { apt_install "${missing[@]}"; return; }
    # The packages of the proxies would start a service, which a test must not do.
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
    apt_install "${missing[@]}" || status=$?
    rm -f "$policy"
    return "$status"
}

# The test with files in a bucket needs an S3 server. Debian has none.
install_s3_server() {
    local directory=${root:?}/.build/seaweedfs
    if [[ -x $directory/bin/weed ]] || command -v weed >/dev/null; then return; fi
    if command -v micromamba >/dev/null; then
        micromamba create --yes --prefix "$directory" --channel conda-forge seaweedfs
    else
        say "Files in S3 cannot be tested. Install micromamba, or SeaweedFS so that weed is in the PATH."
        ((EUID != 0))
    fi
}

install_for_linters() {
    install_missing "${linter_packages[@]}"
}

install_for_real_nodes() {
    install_missing "${node_packages[@]}" && install_s3_server
}

install_for_other_checks() {
    if ${long:?}; then install_missing "${long_packages[@]}" || return; fi
    local name
    for name in prometheus coturn; do
        if ((EUID != 0)) || is_installed "$name"; then continue; fi
        # Its package also enables the service for the next boot.
        install_missing "$name" && update-rc.d "$name" disable || return
    done
    install_missing "${other_packages[@]}" && { ! is_installed python3-pip || "$root/Tests/harness/install"; }
}

# check_with "PACKAGE…" LABEL COMMAND…: a check that needs Debian's packages. Without them it fails for root, who should
# have been able to install them, and others skip it.
check_with() {
    local wanted missing
    read -ra wanted <<<"$1"
    mapfile -t missing < <(missing_packages "${wanted[@]}")
    if ((${#missing[@]} == 0)); then
        check "${@:2}"
    elif ((EUID == 0)); then
        check "$2" cannot_run "${missing[@]}"
    else
        skip "$2" "Type: sudo apt-get install -y ${missing[*]}"
    fi
}

cannot_run() {
    say "This check needs Debian's packages that could not be installed: $*"
    return 1
}
