import RoostCore

/// The people whom a user knows, has accepted, has declined and has blocked. It is the value of the register
/// `alice/people`.
public struct People: Equatable, Sendable {
    /// The name of this part of the user's data.
    public static let part = "people"
    /// The maximum size of all lists together: the size of a register without its header.
    public static let bytesMax = 80 * 1024 - 16

    /// The contacts, sorted by name.
    public private(set) var contacts: [UserName] = []
    /// The people whose messages are dropped, sorted by name.
    public private(set) var blocked: [UserName] = []
    /// The people who can write regardless of the settings, and since when: the user has accepted their request or has
    /// written to them. When the list is full, the earliest is removed and must ask again.
    public private(set) var accepted = TimedNames()
    /// The people whose request was declined, and until when their messages are dropped.
    public private(set) var declined = TimedNames()

    /// Creates empty lists.
    public init() {}

    /// The lists that the user edits.
    public enum List: UInt8, CaseIterable, Sendable {
        /// The people who can see what is visible to contacts.
        case contacts = 0
        /// The people whose messages are dropped.
        case blocked = 1

        /// The maximum number of entries.
        public var countMax: Int {
            switch self {
            case .contacts: Limits.contactsMax
            case .blocked: Limits.blockedMax
            }
        }
    }

    /// The names on a list, sorted.
    public func names(on list: List) -> [UserName] {
        switch list {
        case .contacts: contacts
        case .blocked: blocked
        }
    }

    /// Whether a list contains a user.
    public func has(_ name: UserName, on list: List) -> Bool {
        let names = names(on: list)
        let index = names.partitionPoint { $0 < name }
        return index < names.count && names[index] == name
    }

    /// Whether a user belongs to an audience.
    public func belongs(_ name: UserName, to audience: Audience) -> Bool {
        switch audience {
        case .everyone: true
        case .contacts: has(name, on: .contacts)
        case .nobody: false
        }
    }

    /// Whether nobody is blocked and no request is declined.
    public var refusesNobody: Bool { blocked.isEmpty && declined.isEmpty }

    /// Whether a message that this user wrote at this time is dropped.
    public func refuses(_ name: UserName, at: WallTime) -> Bool {
        has(name, on: .blocked) || declined.time(of: name).map { at < $0 } ?? false
    }

    /// Adds a user to a list. Returns `false` if the list, or all lists together, are full. Adding a declined user to
    /// the contacts lifts the decline.
    public mutating func add(_ name: UserName, to list: List) -> Bool {
        if list == .contacts { declined.remove(name) }
        var names = names(on: list)
        let index = names.partitionPoint { $0 < name }
        guard index == names.count || names[index] != name else { return true }
        guard names.count < list.countMax, makeRoom(for: People.bytes(of: name)) else { return false }
        names.insert(name, at: index)
        set(names, on: list)
        return true
    }

    /// Removes a user from a list.
    public mutating func remove(_ name: UserName, from list: List) {
        var names = names(on: list)
        let index = names.partitionPoint { $0 < name }
        guard index < names.count, names[index] == name else { return }
        names.remove(at: index)
        set(names, on: list)
    }

    /// Those whom ``forget(_:)`` concerns.
    package var named: [UserName] { contacts + (accepted.entries + declined.entries).map(\.name) }

    /// Makes a user a stranger again. A block stays in effect.
    public mutating func forget(_ name: UserName) {
        remove(name, from: .contacts)
        accepted.remove(name)
        declined.remove(name)
    }

    /// Allows a user to write from now on. A block stays in effect. Returns `false` if contacts and blocks leave no
    /// room.
    public mutating func accept(_ name: UserName, at: WallTime) -> Bool {
        declined.remove(name)
        guard accepted.time(of: name) == nil else { return true }
        if accepted.entries.count >= Limits.acceptedMax { accepted.removeEarliest() }
        guard makeRoom(for: TimedNames.bytes(of: name)) else { return false }
        accepted.set(name, time: at)
        return true
    }

    /// Declines a user until a time. Returns `false` if contacts and blocks leave no room.
    public mutating func decline(_ name: UserName, until: WallTime) -> Bool {
        accepted.remove(name)
        declined.remove(name)
        if declined.entries.count >= Limits.declinedMax { declined.removeEarliest() }
        guard makeRoom(for: TimedNames.bytes(of: name)) else { return false }
        declined.set(name, time: until)
        return true
    }

    /// Makes room for a number of bytes by removing the earliest declined and accepted users. Returns `false` if that
    /// is not enough.
    private mutating func makeRoom(for more: Int) -> Bool {
        while bytes + more > People.bytesMax {
            if !declined.isEmpty {
                declined.removeEarliest()
            } else if !accepted.isEmpty {
                accepted.removeEarliest()
            } else {
                return false
            }
        }
        return true
    }

    private mutating func set(_ names: [UserName], on list: List) {
        switch list {
        case .contacts: contacts = names
        case .blocked: blocked = names
        }
    }

    private var bytes: Int {
        contacts.reduce(0) { $0 + People.bytes(of: $1) } + blocked.reduce(0) { $0 + People.bytes(of: $1) }
            + accepted.bytes + declined.bytes
    }

    /// The size of a name and its length byte.
    private static func bytes(of name: UserName) -> Int { name.text.utf8.count + 1 }

    // MARK: Bytes

    private static let formatVersion: UInt8 = 2
    /// The format of release 0.1: only contacts and blocks. Only read.
    private static let formerFormatVersion: UInt8 = 1

    /// The binary form of all lists.
    public func encode() -> [UInt8] {
        var writer = ByteWriter(capacity: 16 + bytes)
        writer.write(People.formatVersion)
        for list in List.allCases {
            let names = names(on: list)
            writer.writeCount(names.count)
            for name in names { writer.writeText(name.text) }
        }
        accepted.encode(into: &writer)
        declined.encode(into: &writer)
        return writer.bytes
    }

    /// Decodes the output of ``encode()``. No bytes mean empty lists: a new user has none stored.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        self.init()
        guard !bytes.isEmpty else { return }
        var reader = ByteReader(bytes)
        let format = try reader.readByte()
        let isFormer = format == People.formerFormatVersion
        guard isFormer || format == People.formatVersion else { throw .invalidValue(field: "people version") }
        for list in List.allCases {
            var names: [UserName] = []
            for _ in 0..<(try reader.readCount(limit: list.countMax)) {
                if isFormer, try reader.skipNameOfDots() { continue }
                let name = try reader.readUserName()
                if let last = names.last, last >= name { throw .invalidValue(field: "people order") }
                names.append(name)
            }
            set(names, on: list)
        }
        if isFormer {
            try reader.finish()
            return
        }
        accepted = try TimedNames(from: &reader, countMax: Limits.acceptedMax)
        declined = try TimedNames(from: &reader, countMax: Limits.declinedMax)
        try reader.finish()
    }
}

extension Address {
    /// The register with a user's contacts and blocks; `nil` if this is no user's address.
    public var people: Address? {
        kind == .user ? part(People.part) : nil
    }
}
