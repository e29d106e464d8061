/// Values in order of their last use. Every operation takes constant time.
public struct RecencyList<Value: Hashable & Sendable>: Sendable {
    private struct Links {
        var before: Value?
        var after: Value?
    }

    private var links: [Value: Links] = [:]
    /// The value that was not used for the longest time.
    public private(set) var first: Value?
    private var last: Value?

    /// Creates an empty list.
    public init() {}

    /// The number of values.
    public var count: Int { links.count }

    /// Moves a value to the end, or adds it there.
    public mutating func use(_ value: Value) {
        guard value != last else { return }
        remove(value)
        links[value] = Links(before: last, after: nil)
        if let last { links[last]?.after = value } else { first = value }
        last = value
    }

    /// Removes a value if the list contains it.
    public mutating func remove(_ value: Value) {
        guard let removed = links.removeValue(forKey: value) else { return }
        if let before = removed.before { links[before]?.after = removed.after } else { first = removed.after }
        if let after = removed.after { links[after]?.before = removed.before } else { last = removed.before }
    }
}
