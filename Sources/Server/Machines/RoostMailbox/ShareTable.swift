import RoostCore

/// A mailbox's waiting messages, counted by author.
///
/// Each pending message stores the index of its author's share, in two bytes that its layout has to spare. An empty
/// share is reused for the next author.
struct ShareTable: Sendable {
    /// The waiting messages of one author.
    struct Share: Sendable {
        var author: Address
        var isStranger: Bool
        var volume = Volume()
    }

    /// The index for messages that count towards no share.
    static let nowhere = UInt16.max
    /// Up to this many authors are searched linearly, which is faster than hashing.
    private static let fewAuthors = 8

    /// The sum of all shares.
    private(set) var total = Volume()
    /// The sum of all strangers' shares.
    private(set) var strangers = Volume()
    /// The part of ``strangers`` whose authors are groups.
    private(set) var events: Volume = Volume()
    private var shares: [Share] = []
    /// The index of each author with messages; empty while there are few shares.
    private var places: [Address: UInt16] = [:]
    /// Empty shares; only used when there are more than a few.
    private var free: [UInt16] = []

    /// The waiting messages of an author.
    func volume(of author: Address) -> Volume {
        place(of: author).map { shares[$0].volume } ?? Volume()
    }

    /// Adds a message to an existing share, the usual case. Returns the index of the share.
    mutating func add(_ bytes: Int, of author: Address) -> UInt16? {
        guard let place = place(of: author) else { return nil }
        change(place, by: Volume(messages: 1, bytes: bytes))
        return UInt16(place)
    }

    /// Adds the first message of an author. Returns the index of the new share.
    mutating func begin(with bytes: Int, of author: Address, isStranger: Bool) -> UInt16 {
        guard let place = makePlace(for: author, isStranger: isStranger) else { return ShareTable.nowhere }
        change(place, by: Volume(messages: 1, bytes: bytes))
        return UInt16(place)
    }

    /// Removes a message from its share.
    mutating func remove(_ bytes: Int, at place: UInt16) {
        guard place != ShareTable.nowhere else { return }
        let place = Int(place)
        change(place, by: Volume(messages: -1, bytes: -bytes))
        guard shares[place].volume.messages == 0, shares.count > ShareTable.fewAuthors else { return }
        places[shares[place].author] = nil
        free.append(UInt16(place))
        if total.messages == 0 { self = ShareTable() }
    }

    /// Adjusts a share after a message has become shorter.
    mutating func shorten(by bytes: Int, at place: UInt16) {
        guard place != ShareTable.nowhere else { return }
        change(Int(place), by: Volume(bytes: -bytes))
    }

    /// The author of a share.
    func author(at place: UInt16) -> Address? { place == ShareTable.nowhere ? nil : shares[Int(place)].author }

    /// All authors with a share, including empty ones.
    var authors: [Address] { shares.map(\.author) }

    /// Sets which authors are strangers.
    mutating func setStrangers(_ strangers: Set<Address>) {
        for place in shares.indices { setStranger(strangers.contains(shares[place].author), at: place) }
    }

    private mutating func change(_ place: Int, by volume: Volume) {
        shares[place].volume += volume
        total += volume
        guard shares[place].isStranger else { return }
        strangers += volume
        if shares[place].author.isGroup { events += volume }
    }

    private mutating func setStranger(_ isStranger: Bool, at place: Int) {
        guard shares[place].isStranger != isStranger else { return }
        shares[place].isStranger = isStranger
        if isStranger { strangers += shares[place].volume } else { strangers -= shares[place].volume }
    }

    private func place(of author: Address) -> Int? {
        guard shares.count <= ShareTable.fewAuthors else { return places[author].map { Int($0) } }
        return shares.firstIndex { $0.author == author }
    }

    /// Creates a share for an author; `nil` if all indices are in use.
    private mutating func makePlace(for author: Address, isStranger: Bool) -> Int? {
        let share = Share(author: author, isStranger: isStranger)
        if shares.count <= ShareTable.fewAuthors, let place = shares.firstIndex(where: { $0.volume.messages == 0 }) {
            shares[place] = share
            return place
        }
        if let place = free.popLast() {
            shares[Int(place)] = share
            places[author] = place
            return Int(place)
        }
        guard shares.count < Int(ShareTable.nowhere) else { return nil }
        shares.append(share)
        if shares.count == ShareTable.fewAuthors + 1 {
            for (place, share) in shares.enumerated() { places[share.author] = UInt16(place) }
        } else if shares.count > ShareTable.fewAuthors {
            places[author] = UInt16(shares.count - 1)
        }
        return shares.count - 1
    }
}
