import RoostCore

/// Shows when a name has gone to another person than the one whom the user means.
struct NameHolder: Equatable, Sendable {
    /// A time at which that person had the name. With a known identity: the last release before it, or 0.
    private(set) var metAt: WallTime = 0
    /// The latest release of the name that the server has shown.
    private(set) var releasedAt: WallTime = 0

    /// Whether the user has yet to agree to the present holder.
    var isNew: Bool { releasedAt > metAt }

    /// Whether the server has not answered since `meet`.
    var isGuessed: Bool { metAt > releasedAt }

    /// The user has written to a name whose keys this device does not have.
    mutating func meet(at time: WallTime) {
        if releasedAt == 0, metAt == 0 || time < metAt { metAt = time }
    }

    /// Takes an answer of the server. Returns whether its identity must wait for the user.
    mutating func take(_ shown: [UInt8], used: [UInt8]?, releasedAt time: WallTime) -> Bool {
        releasedAt = max(releasedAt, time)
        if shown == used || used == nil && metAt == 0 { metAt = max(metAt, time) }
        if !isNew { agree() }
        return isNew && shown != used
    }

    mutating func agree() { metAt = releasedAt }
}

extension NameHolder: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self.init(metAt: try reader.readWallTime(), releasedAt: try reader.readWallTime())
    }

    func write(to writer: inout ByteWriter) {
        writer.writeNumber(metAt)
        writer.writeNumber(releasedAt)
    }
}
