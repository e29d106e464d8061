import RoostCore

/// Tells a group whom a restore has brought back. It needs no encryption and no proof: the server has known the names,
/// and a false one lets nobody in. Its body has a slot for nobody, so clients up to release 0.7 count no failure.
struct ReturnWarning {
    private static let usersMax: Int = 100
    private static let bytesMax: Int = 65 * usersMax

    let users: [UserName]

    init(_ users: [UserName]) { self.users = Array(users.prefix(ReturnWarning.usersMax)) }

    init?(body: [UInt8]) {
        guard NoteSlot.time(in: body) != nil else { return nil }
        let text: ArraySlice<UInt8> = body.dropFirst(2 + NoteSlot.byteCount).prefix(ReturnWarning.bytesMax)
        let names: [ArraySlice<UInt8>] = text.split(separator: 0x20)
        self.init(names.compactMap { UserName(String(decoding: $0, as: UTF8.self)) })
    }

    var body: [UInt8] {
        let names: [UInt8] = Array(users.map(\.text).joined(separator: " ").utf8)
        let padding: [UInt8] = [UInt8](repeating: 0x20, count: Payload.length(for: names.count) - names.count)
        return NoteSlot.adding(0, to: [PersonBody.format, 0] + names + padding)
    }
}
