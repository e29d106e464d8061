import RoostCore
import RoostEncryption

/// A device with its database. It can be killed between any two steps: then only the database is left.
struct Client {
    /// A message with its number, as the session with a node keeps it.
    struct Outbound {
        let number: StreamNumber
        var post: EncryptedSession.Post
        var isStale = false
    }

    let reader: Reader
    private(set) var session: EncryptedSession

    // The database
    private var records: [SessionRecord: [UInt8]] = [:]
    private(set) var outbound: [Outbound] = []
    private var numbers: [Address: StreamNumber] = [:]
    private(set) var shown: [EncryptedSession.Message] = []
    private(set) var lost: [MessageID] = []
    private(set) var completedLocally: Set<EncryptedSession.DraftID> = []

    // Lost when the client is killed
    private(set) var requests: [EncryptedSession.Action] = []
    /// The nodes' answers about keys, on their way.
    var answers: [(user: UserName, keys: KeysAnswer?)] = []
    var isOnline = false
    var hasDrained = false
    private(set) var linkRequest: (party: DeviceParty, tag: [UInt8])?

    // For the test
    private(set) var notices: [EncryptedSession.Notice] = []
    private(set) var failures: [Refused.Code: Int] = [:]

    init(_ reader: Reader, random: inout some Randomness) throws {
        self.reader = reader
        session = EncryptedSession(own: try OwnDevice(user: reader.user, device: reader.device, random: &random))
        records[.keys(.device)] = session.bytes(of: .keys(.device))
    }

    /// Carries out the actions of one event.
    mutating func run(_ actions: [EncryptedSession.Action]) {
        for action in actions {
            switch action {
            case .post(let post):
                if let index = outbound.firstIndex(where: { $0.post.id == post.id }) {
                    outbound[index] = Outbound(number: outbound[index].number, post: post)
                } else {
                    numbers[post.to, default: 0] += 1
                    outbound.append(Outbound(number: numbers[post.to, default: 0], post: post))
                }
            case .show(let message):
                if !shown.contains(where: { $0.id == message.id }) { shown.append(message) }
            case .lost(_, let id): lost.append(id)
            case .completedLocally(let id): completedLocally.insert(id)
            case .waiting: break
            case .notice(let notice): notices.append(notice)
            case .save(let changed): for record in changed { records[record] = session.bytes(of: record) }
            case .requestLink(let party, let tag): linkRequest = (party, tag)
            case .fetchKeys, .appendEntry, .answerLink, .uploadPrekey: requests.append(action)
            }
        }
    }

    /// Starts again from the database.
    mutating func restart() throws {
        for (code, count) in session.failures { failures[code, default: 0] += count }
        session = try EncryptedSession(records)
        requests = []
        answers = []
        isOnline = false
        hasDrained = false
        // Everything that is not `sent` goes to the nodes once more.
        for index in outbound.indices { outbound[index].isStale = false }
    }

    /// The messages that can be sent next: in each stream only the first one.
    var sendable: [Int] {
        outbound.indices.filter { index in
            !outbound[index].isStale && !outbound[..<index].contains { $0.post.to == outbound[index].post.to }
        }
    }

    /// All failures since the beginning.
    var allFailures: [Refused.Code: Int] {
        failures.merging(session.failures) { $0 + $1 }
    }

    mutating func change<Result>(_ body: (inout EncryptedSession) throws -> Result) rethrows -> Result {
        try body(&session)
    }

    mutating func takeRequest(_ index: Int) -> EncryptedSession.Action {
        requests.remove(at: index)
    }

    mutating func markStale(_ index: Int) {
        outbound[index].isStale = true
    }

    mutating func finishOutbound(_ id: EncryptedSession.DraftID) {
        outbound.removeAll { $0.post.id == id }
    }
}
