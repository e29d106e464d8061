/// Waits until `condition` holds. Returns false after a hang: a minute, and enough looks that other tasks had their
/// turns too.
func eventually(_ condition: () async throws -> Bool) async rethrows -> Bool {
    let end = ContinuousClock.now + .seconds(60)
    var looks = 0
    while try await !condition() {
        looks += 1
        guard looks < 500 || ContinuousClock.now < end else { return false }
        do {
            try await Task.sleep(for: .milliseconds(min(looks, 20)))
        } catch {
            return false
        }
    }
    return true
}
