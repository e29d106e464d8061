import RoostConsensus
import RoostCore
import RoostRing

/// A voter's promise and acceptance for one epoch. Written to disk before any of it is reported.
public struct EpochVote: Equatable, Sendable {
    /// The epoch that is being decided.
    public var epoch: Epoch
    /// The promised ballot and the accepted value.
    public var state: RegisterState

    /// Makes a vote.
    public init(epoch: Epoch, state: RegisterState) {
        self.epoch = epoch
        self.state = state
    }

    private static let formatVersion: UInt8 = 1

    /// Encodes the vote.
    public func encode() -> [UInt8] {
        var writer = ByteWriter(capacity: state.value.count + 80)
        writer.write(EpochVote.formatVersion)
        writer.writeNumber(epoch)
        writer.writeRaw(state.encode())
        return writer.bytes
    }

    /// Decodes a vote.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        guard try reader.readByte() == EpochVote.formatVersion else { throw .invalidValue(field: "vote version") }
        epoch = try reader.readNumber()
        let rest = try reader.readRaw(reader.left)
        state = try RegisterState(decoding: rest, valueBytesMax: EpochRecord.bytesMax)
    }
}
