import RoostCore

/// When people have left a group. Without it, the server could bring a removed member back with an old invitation.
struct Departures: Equatable, Sendable {
    private var versions: [UserName: UInt32] = [:]
    /// Departures up to this version are forgotten, so invitations up to it do not count.
    private var forgotten: UInt32 = 0

    mutating func note(_ users: [UserName], at version: UInt32) {
        for user in users { versions[user] = max(version, versions[user] ?? 0) }
        while versions.count > Limits.groupMembersMax, let oldest = versions.values.min() {
            forgotten = max(forgotten, oldest)
            versions = versions.filter { $0.value > oldest }
        }
    }

    /// The version at which somebody last left, or 0.
    subscript(user: UserName) -> UInt32 { versions[user] ?? 0 }

    func allows(_ user: UserName, invitedAt version: UInt32) -> Bool { version > max(forgotten, versions[user] ?? 0) }
}

extension Departures: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        forgotten = try reader.readUInt32()
        for user in try reader.readList(of: UserName.self) { versions[user] = try reader.readUInt32() }
    }

    func write(to writer: inout ByteWriter) {
        let sorted = versions.sorted { $0.key < $1.key }
        writer.writeFixed(forgotten)
        writer.writeList(sorted.map(\.key))
        for (_, version) in sorted { writer.writeFixed(version) }
    }
}
