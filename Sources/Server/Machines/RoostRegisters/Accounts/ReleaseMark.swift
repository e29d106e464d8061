import RoostCore

/// When an operator last gave the name of a deleted account out again. It is the value of the register
/// `alice/released`.
public struct ReleaseMark: Equatable, Sendable {
    /// Everything before this time belongs to a former holder of the name.
    public let time: WallTime

    /// Creates a mark.
    public init(time: WallTime) {
        self.time = time
    }

    /// Where each region keeps the last release of a name that its groups and contacts know.
    package static func note(of name: UserName) -> Address {
        HomeChange.claim(of: Address(name)).whole.part(.releaseNote)
    }

    /// The mark of the next release. It covers all that this one has dated, also if the clock is behind.
    public func next(at now: WallTime) -> ReleaseMark { ReleaseMark(time: max(now, nextSecond + .milliseconds(1))) }

    /// The time with which a message for the new holder is stored: never before the release.
    @inlinable public func date(_ sentAt: WallTime) -> WallTime { sentAt < time ? nextSecond : sentAt }

    /// A finished stream knows its time only in seconds.
    @usableFromInline var nextSecond: WallTime { WallTime(clamping: (time.seconds + 1) * 1000) }

    /// Decodes a register's value; `nil` if it has no mark. A later release may append fields.
    public init?(stored value: [UInt8]) {
        var reader = ByteReader(value)
        do throws(ByteReaderError) {
            time = try reader.readWallTime()
        } catch {
            return nil
        }
    }

    /// The mark's binary form.
    public func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.writeNumber(time)
        return writer.bytes
    }
}
