import RoostConsensus
import RoostCore
import RoostMessages

/// A 64-bit digest of a slot's items in copying order, using a multiply-and-rotate mix. It detects differences between
/// honest replicas; it does not protect against an adversary. Bundles store digests, so the mix is a stored format.
struct SlotDigest {
    private(set) var value: UInt64 = 0x9E37_79B9_7F4A_7C15

    private mutating func mix(_ word: UInt64) {
        value = (value ^ word) &* 0xFF51_AFD7_ED55_8CCD
        value ^= value >> 32
    }

    private mutating func mix(_ number: some TypedNumber) { mix(number.rawValue) }

    private mutating func mix(_ text: String) {
        for byte in text.utf8 { mix(UInt64(byte)) }
        mix(UInt64(text.utf8.count) | 1 << 32)
    }

    private mutating func mix(_ key: StreamKey) {
        mix(key.device)
        mix(key.stream)
    }

    private mutating func mix(_ reader: StreamReader) {
        switch reader {
        case .device(let device):
            mix(1)
            mix(device)
        case .person: mix(2)
        case .skipped: mix(3)
        case .deleted: mix(4)
        case .missed(let device):
            mix(5)
            mix(device)
        }
    }

    /// A short hash of a name, the same on all nodes.
    static func hash(of address: Address) -> UInt32 {
        var digest = SlotDigest()
        digest.mix(address.text)
        return UInt32(truncatingIfNeeded: digest.value)
    }

    mutating func add(_ ballot: Ballot) {
        mix(ballot.round)
        mix(ballot.proposer.high)
        mix(ballot.proposer.low)
    }

    mutating func add(_ item: CopyItem) {
        switch item {
        case .register(let user, let state):
            mix(1)
            mix(user.text)
            // Promises may differ between acceptors.
            add(state.accepted)
        case .stream(let user, let stream):
            mix(2)
            mix(user.text)
            mix(stream.key)
            for watermark in stream.watermarks {
                mix(watermark.reader)
                mix(watermark.upTo)
            }
            mix(UInt64(stream.lost.count))
            for run in stream.lost {
                mix(run.from)
                mix(run.upTo)
            }
            mix(UInt64(stream.pending.count))
            for number in stream.pending { mix(number) }
        case .receipt(let receipt):
            mix(3)
            mix(receipt.user.text)
            mix(receipt.key)
            mix(receipt.reader.text)
            mix(receipt.progress.deliveredUpTo)
            mix(receipt.progress.readUpTo)
            mix(receipt.progress.erasedUpTo)
            for run in receipt.progress.expired.runs {
                mix(run.from)
                mix(run.upTo)
            }
            mix(UInt64(receipt.progress.expired.runs.count))
            // The times may differ: each owner keeps the first one it received.
            for known in receipt.progress.known {
                mix(known.device)
                mix(known.deliveredUpTo)
                mix(known.readUpTo)
                mix(known.expired)
            }
            mix(UInt64(receipt.progress.known.count))
        case .lastSeen(let user, let time):
            mix(40)
            mix(user.text)
            mix(time)
        }
    }
}
