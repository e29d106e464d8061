# shellcheck shell=bash
# The toolchain, and the two builds: the optimized one and the draft. Sourced by lib.sh, never run.

# The tested Swift. Later ones are accepted.
swift_major=6
swift_minor=3
# Roost links lz4, libcrypto, SQLite, zlib and qrcodegen, and swift itself calls the rest.
packages=(liblz4-dev libssl-dev libsqlite3-dev zlib1g-dev libqrcodegen-dev pkg-config git g++ ca-certificates)

# choose_build optimized|draft: sets the directory of the programs, and the roost that the scripts run.
choose_build() {
    build_kind=$1
    if [[ $1 == draft ]]; then built=${root:?}/.build-draft/debug; else built=$root/.build/release; fi
    roost=${ROOST_BIN:-$built/roost}
}
choose_build optimized

# is_draft PROGRAM
is_draft() {
    [[ $("$1" --version 2>/dev/null </dev/null) == *-draft ]]
}

# Prints the major and the minor version, such as 6.3.
swift_version() {
    swift --version 2>/dev/null | sed -n 's/.*Swift version \([0-9]*\.[0-9]*\).*/\1/p' | head -n 1
}

# Prints the folder with Swift's bin and lib. With swiftly, the swift in the PATH is not in it.
toolchain() {
    swiftc -print-target-info | sed -n 's|.*"runtimeResourcePath": "\(.*\)/lib/swift".*|\1|p'
}

is_tested_swift() {
    [[ $(swift_version) == "$swift_major.$swift_minor" ]]
}

# Fails with one line if Swift is missing or too old. Installs the missing `packages`: swift cannot start without some.
ensure_toolchain() {
    local needs="Roost needs Swift $swift_major.$swift_minor or later" how="see https://www.swift.org/install/linux"
    command -v swift >/dev/null || fail "$needs, and swift is not in the PATH: $how"
    if command -v dpkg-query >/dev/null; then
        # Later releases of Debian have other names for these libraries.
        swift build --version &>/dev/null || packages+=(libcurl4 libncurses6 libxml2)
        install_packages "${packages[@]}" || exit
    elif ! pkg-config --exists liblz4 libcrypto sqlite3 zlib 2>/dev/null; then
        fail "This is not Debian: install pkg-config and the development files of liblz4, OpenSSL 3, SQLite, zlib and qrcodegen"
    fi
    [[ $(swift_version) =~ ^([0-9]+)\.([0-9]+)$ ]] || fail "$needs, and $(command -v swift) prints no version: $how"
    if ((BASH_REMATCH[1] < swift_major || BASH_REMATCH[1] == swift_major && BASH_REMATCH[2] < swift_minor)); then
        fail "$needs, and $(command -v swift) is ${BASH_REMATCH[0]}: $how"
    fi
}

# The toolchain, and what the programs in Tests need besides.
ensure_python() {
    python3 -c 'import pip' 2>/dev/null || packages+=(python3 python3-pip)
    ensure_toolchain
    python3 -c 'import pip, tomllib' 2>/dev/null || fail "This needs Python 3.11 or later with pip, as python3"
}

# require_own FOLDER
require_own() {
    [[ ! -e $1 || -w $1 ]] || fail "Another user has built in $1. Use a clone of your own"
}

# Prints swift-packages.txt in the form of Package.resolved. That file is not in git, because it has commit ids, and
# those of a mirror can differ.
resolved_packages() {
    local url version name commit separator=""
    printf '{"version": 2, "pins": ['
    while read -r url version; do
        name=$(basename "${url,,}" .git)
        # The commit of an annotated tag is in the last line.
        commit=$(GIT_TERMINAL_PROMPT=0 git ls-remote --tags "$url" refs/tags/{,v}"$version"{,'^{}'} </dev/null |
            tail -n 1 | cut -f 1)
        [[ -n $commit ]] || fail "Cannot find version $version at $url. Check the network, and cluster/swift-packages.txt"
        printf '%s\n{"identity": "%s", "kind": "remoteSourceControl", "location": "%s", ' "$separator" "$name" "$url"
        printf '"state": {"revision": "%s", "version": "%s"}}' "$commit" "$version"
        separator=,
    done < <(tr -d '\r' <"$root/cluster/swift-packages.txt" | grep '^[^#]')
    printf ']}\n'
}

# Asks the network only when the list has changed.
pin_packages() {
    local pins text
    pins=$root/.build/pins-$(cksum <"$root/cluster/swift-packages.txt" | tr ' ' -).json
    mkdir -p "$root/.build"
    [[ -s $pins ]] || { text=$(resolved_packages) && say "$text" >"$pins"; } || return
    cmp -s "$pins" "$root/Package.resolved" || cp "$pins" "$root/Package.resolved"
}

# precompile_headers FILE OPTIMIZATION: BoringSSL has hundreds of small C++ files, and a third of their build time goes
# to the same standard headers. The result only fits the compiler and the options of SwiftPM, so this fails for untested
# versions.
precompile_headers() {
    [[ -z ${CC:-} ]] && is_tested_swift || return
    "$(toolchain)/bin/clang" -x c++-header -std=c++17 "$2" -fblocks -fPIC -fpch-instantiate-templates \
        "$root/cluster/precompiled.h" -o "$1" 2>/dev/null
}

# swift_build OPTION…: becomes `swift build` for the chosen build.
swift_build() {
    local scratch=${built%/*} optimization=-O2 name environment=() compilers=()
    # The tests need the layout of the native build system, which Swift 6.4 no longer takes by itself.
    local options=(--build-system native --scratch-path "$scratch" --configuration "${built##*/}" --force-resolved-versions)
    # Line tables are enough for backtraces and profiles. Full debug information makes the build an eighth longer.
    options+=(--disable-index-store -Xswiftc -gline-tables-only -Xcxx -g0)
    # A separate job for a module's interface repeats work, and SwiftPM waits for both.
    if is_tested_swift; then options+=(-Xswiftc -no-emit-module-separately-wmo); fi
    if [[ $build_kind == draft ]]; then
        optimization=-O0
        options+=(-Xswiftc -whole-module-optimization -Xswiftc -num-threads -Xswiftc 2)
    fi
    if is_tested_swift; then
        # The compiler's checks of its own work change nothing in the program.
        for name in -disable-llvm-verify -sil-verify-none; do options+=(-Xswiftc -Xfrontend -Xswiftc "$name"); done
        if [[ $build_kind == draft ]]; then
            options+=(-Xswiftc -use-ld=lld)
        elif [[ -z ${SWIFT_EXEC:-} ]]; then
            compilers=("SWIFT_EXEC=$root/cluster/swiftc" "SWIFT_EXEC_MANIFEST=$(toolchain)/bin/swiftc")
        fi
    fi
    pin_packages || return
    if precompile_headers "$scratch/precompiled.pch" "$optimization"; then
        options+=(-Xcxx -include-pch -Xcxx "$scratch/precompiled.pch")
    fi
    # SwiftPM compiles all manifests again if any variable differs. These differ between callers and terminals.
    for name in $(compgen -e) _; do
        case $name in
        ROOST_ONLY) ;;
        ROOST_* | PYTHONPATH | _ | SHLVL | PWD | OLDPWD | LC_CTYPE | COLUMNS | LINES | WINDOWID | TMUX* | *_TERMINAL_* | \
            SSH_CLIENT | SSH_CONNECTION | SSH_TTY | XDG_SESSION_* | SUDO_*) environment+=(-u "$name") ;;
        esac
    done
    # SwiftPM passes a package's traits in the order of a hash table, and compiles it again when that changes.
    environment+=(SWIFT_DETERMINISTIC_HASHING=1)
    # If another user owns this folder, the compiler writes the expansions of macros into the checkout.
    name=${TMPDIR:-/tmp}/swift-generated-sources
    if [[ -e $name && ! -w $name ]]; then mkdir -p "$root/.build/tmp" && environment+=("TMPDIR=$root/.build/tmp"); fi
    # Huge pages save the compilers about 7 % of their time, and a larger cache of freed memory about as much.
    environment+=("GLIBC_TUNABLES=${GLIBC_TUNABLES:-glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=65535}")
    # Builds from within the package: with --package-path, SwiftPM rebuilds files that a build from within has built,
    # and the other way round.
    exec env -C "$root" "${environment[@]}" "${compilers[@]}" swift build "${options[@]}" "$@"
}

# build WHAT OPTION…
build() {
    local scratch=${built%/*} lock
    ensure_toolchain
    require_own "$root/.build"
    require_own "$scratch"
    mkdir -p "$scratch"
    # SwiftPM would wait too, but silently, and both would write one log.
    exec {lock}>"$scratch/roost-build.lock"
    flock -n "$lock" || { say "Waiting for another build in $scratch …" && flock "$lock"; }
    with_progress "Building $1 ($build_kind)" "$scratch/roost-build.log" swift_build "${@:2}" ||
        fail "The build failed: see the output above"
    flock -u "$lock"
    exec {lock}>&-
}

# build_program NAME
build_program() {
    build "$1" --product "$1"
}

# Builds roost, unless ROOST_BIN names another one.
ensure_roost() {
    if [[ -n ${ROOST_BIN:-} ]]; then
        [[ -f $roost && -x $roost ]] || fail "ROOST_BIN=$ROOST_BIN is not an executable file"
        return
    fi
    roost=$built/roost
    [[ -e $roost ]] || say "On two cores, the first build takes about 7 minutes as a draft, and 20 optimized."
    build_program roost
}
