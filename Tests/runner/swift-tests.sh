# shellcheck shell=bash
# Builds and runs the Swift tests. Sourced by Tests/run, after lanes.sh.

# test_program CONFIGURATION: the program with all built tests. `swift test` would lock the build directory, so two
# could not run at once.
test_program() {
    say "${root:?}/.build/$1/roostPackageTests.xctest"
}

test_targets() {
    sed -nE 's/.*"([A-Za-z\/]*\/)?([A-Za-z0-9]+Tests)",.*/\2/p' "$root/Package.swift" | sort
}

# build_only TARGET: builds a target and what it needs, in debug.
build_only() {
    local status=0
    ROOST_STRICT=1 ROOST_ONLY=$1 swift build --build-tests --disable-build-manifest-caching || status=$?
    # SwiftPM does not know that its plan depends on the environment, and would use it for a plain `swift build`.
    rm -f "$root/.build/debug.yaml"
    return "$status"
}

# swift_tests CONFIGURATION OPTION…: a check that runs tests, with --filter and --skip as for `swift test`.
swift_tests() {
    local report=${tally:?}.xml status=0 cases skips failures
    ROOST_BIN=$roost "$(test_program "$1")" --testing-library swift-testing --xunit-output "$report" "${@:2}" || status=$?
    grep -avE '^(◇|✔|━|↳ (Testing|Target))' "${log:?}" >"${digest:?}" || true
    if ! grep -qs '</testsuites>' "$report"; then
        say "The tests ended without a report (status $status): one crashed, or none matched." | tee -a "$digest"
        return 1
    fi
    cases=$(grep -c '<testcase ' "$report" || true)
    skips=$(grep -c '<skipped[ >]' "$report" || true)
    # One test case can contain several failures.
    failures=$(awk '/<testcase /{new = 1} /<(failure|error)[ >]/{if (new) n++; new = 0} END{print n + 0}' "$report")
    if ((cases == 0)); then say "No test matched." | tee -a "$digest"; fi
    if ((failures == 0 && (status != 0 || cases == 0))); then failures=1; fi
    if ((skips > 0 && EUID == 0)); then
        say "Root must be able to run every test. Install what the skipped tests above name." | tee -a "$digest"
        failures=$((failures + skips))
        skips=0
    fi
    say "$((cases > failures + skips ? cases - failures - skips : 0)) $failures $skips" >"$tally"
    ((failures == 0))
}
