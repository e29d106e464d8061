import RoostCore
import RoostLog
import RoostServerCore
import Synchronization

/// Reads bodies for a replay, on the calling thread. Damage that it finds becomes part of the start's report, and any
/// other error ends the start.
public final class ReplayBodies: Sendable {
    private struct Findings {
        var damage: [UInt32: [LogCorruption]] = [:]
        var failure: StorageError?
    }

    private let reader: LogReader
    private let findings = Mutex(Findings())

    init(directory: String, segments: [SegmentState], files: any FileSystem) {
        reader = LogReader(directory: directory, segments: segments, files: files)
    }

    /// The body of a record; `nil` if it cannot be read.
    public func body(at location: LogLocation) -> [UInt8]? {
        do throws(StorageError) {
            return try reader.body(at: location, in: reader.snapshot)
        } catch .log {
            let offset = Int(location.blockOffset)
            findings.withLock { findings in
                let known = findings.damage[location.segment] ?? []
                guard !known.contains(where: { $0.range.contains(offset) }) else { return }
                do throws(StorageError) {
                    let found = try reader.corruptions(of: location.segment).filter { !known.contains($0) }
                    // The replay goes on without this body, even if a second read has succeeded.
                    let isExplained = found.contains { $0.range.contains(offset) }
                    let others = isExplained ? [] : [LogCorruption(skipping: location, slots: .all)]
                    findings.damage[location.segment] = known + found + others.filter { !known.contains($0) }
                } catch {
                    findings.failure = error
                }
            }
        } catch {
            findings.withLock { $0.failure = error }
        }
        return nil
    }

    /// The damage found so far, by segment. Throws if a read has failed for another reason.
    func damage() throws(StorageError) -> [UInt32: [LogCorruption]] {
        let findings = findings.withLock { $0 }
        if let failure = findings.failure { throw failure }
        return findings.damage
    }
}

extension LogCorruption {
    /// A record that the replay has left out. The range begins after its block's offset: the others there are whole.
    init(skipping location: LogLocation, slots: Slots) {
        let start = Int(location.blockOffset)
        self.init(
            segment: location.segment, range: start + 1..<start + LogFormat.blockHeaderBytes, slots: slots,
            hasLostHeads: true)
    }
}
