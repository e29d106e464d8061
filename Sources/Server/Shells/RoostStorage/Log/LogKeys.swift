import RoostCore
import RoostLog
import Synchronization

/// The master keys of a log, and how many segments need each. One lock covers both, so that no key is dropped while a
/// new segment takes it. Nobody holds the lock during I/O.
final class LogKeys: Sendable {
    private struct State {
        var keyring: Keyring?
        /// The number of segments by key, never 0. Plain segments count under `nil`.
        var segments: [MasterKey.ID?: Int]
    }

    private let state: Mutex<State>

    init(_ keyring: Keyring?, segments: [SegmentState]) {
        let counts = Dictionary(segments.map { ($0.key?.id, 1) }, uniquingKeysWith: +)
        state = Mutex(State(keyring: keyring, segments: counts))
    }

    /// The key for new segments.
    var active: MasterKey.ID? { state.withLock { $0.keyring?.active.id } }

    /// The active key, then the other keys that segments need.
    var inUse: [MasterKey.ID?] {
        state.withLock { state in
            let active = state.keyring?.active.id
            let others = state.segments.keys.filter { $0 != active }
            return [active] + others.sorted { ($0?.rawValue ?? 0) < ($1?.rawValue ?? 0) }
        }
    }

    /// Replaces the keys, unless a segment needs a key that `keyring` lacks.
    func replace(with keyring: Keyring) throws(StorageError) {
        try state.withLock { state throws(StorageError) in
            let missing = state.segments.keys.compactMap { $0 }.filter { keyring[$0] == nil }
            if let id = missing.min() { throw .keyInUse(id) }
            state.keyring = keyring
        }
    }

    /// Counts a new segment and returns its key; `nil` in a plain log.
    func take(for name: SegmentName) -> SegmentKey? {
        let master = state.withLock { state in
            let active = state.keyring?.active
            state.segments[active?.id, default: 0] += 1
            return active
        }
        return master.map { SegmentKey($0, for: name) }
    }

    /// Stops counting a segment. Its deletion must be on stable storage: otherwise a crash could bring it back.
    func release(_ id: MasterKey.ID?) {
        state.withLock { state in
            let left = state.segments[id, default: 0] - 1
            state.segments[id] = left > 0 ? left : nil
        }
    }
}

extension SegmentKey {
    /// Encryption with this key and the system's random numbers.
    var encryption: SegmentEncryption { SegmentEncryption(key: self, random: SystemRandomNumberGenerator()) }
}
