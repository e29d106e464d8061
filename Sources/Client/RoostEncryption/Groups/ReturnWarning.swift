import RoostCore

/// Tells a group whom a restore has brought back. It needs no encryption and no proof: the server has known the names,
/// and a false one lets nobody in.
struct ReturnWarning {
    private static let usersMax: Int = 100
    private static let bytesMax: Int = 65 * usersMax

    let users: [UserName]

    init(_ users: [UserName]) { self.users = Array(users.prefix(ReturnWarning.usersMax)) }

    init?(body: [UInt8]) {
        guard body.count > 1, body.starts(with: GroupBody.devicesChanged) else { return nil }
        let names: [ArraySlice<UInt8>] = body.dropFirst().prefix(ReturnWarning.bytesMax).split(separator: 0x20)
        self.init(names.compactMap { UserName(String(decoding: $0, as: UTF8.self)) })
    }

    var body: [UInt8] { GroupBody.devicesChanged + users.map(\.text).joined(separator: " ").utf8 }
}
