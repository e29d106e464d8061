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

    /// Takes an answer of the server. A new holder stays new when the device uses its identity.
    mutating func take(_ shown: [UInt8], used: [UInt8]?, releasedAt time: WallTime) {
        if !isNew, shown == used || used == nil && metAt == 0 { metAt = max(metAt, time) }
        releasedAt = max(releasedAt, time)
        metAt = min(metAt, releasedAt)
    }

    /// Whether a draft to this name waits for the user. A copy does not: it has lost its reader, and is refused.
    func holds(_ draft: Draft) -> Bool { isNew && draft.isComposed && draft.turn != .again && !bars(draft) }

    /// An edit has the text of a message that the former holder got, and the user cannot withdraw it.
    func bars(_ draft: Draft) -> Bool { if isNew, case .edit = Content(draft.content.bytes) { true } else { false } }

    mutating func agree() { metAt = max(metAt, releasedAt) }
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
