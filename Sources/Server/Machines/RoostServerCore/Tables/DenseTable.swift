/// A dictionary whose values are in one array, so that a field of a value can be read and changed in place.
///
/// A `Dictionary` returns copies: reading one number of a mailbox retains and releases everything in it, which took a
/// sixth of the time per message. The price: removing a value moves the last one into its place, so an index is only
/// valid until the next removal.
///
/// A few keys are compared one by one, which is faster than hashing.
@frozen
public struct DenseTable<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    /// The index of each key's value; empty while there are few keys.
    @usableFromInline var places: [Key: Int] = [:]
    @usableFromInline var names: [Key] = []
    /// The values, at the indices of their keys. Only change them in place; do not insert or remove any here.
    public var values: [Value] = []

    /// Up to this number of keys, none is hashed.
    @usableFromInline static var fewKeys: Int { 8 }

    /// Creates an empty table.
    @inlinable public init() {}

    /// The keys, in insertion order until the first removal, then in no particular order.
    @inlinable public var keys: [Key] { names }

    /// The number of keys.
    @inlinable public var count: Int { values.count }

    /// Whether the table is empty.
    @inlinable public var isEmpty: Bool { values.isEmpty }

    /// The keys with their values.
    @inlinable public var elements: Zip2Sequence<[Key], [Value]> { zip(names, values) }

    /// The index of a key's value in ``values``.
    @inlinable
    public func index(forKey key: Key) -> Int? {
        guard places.isEmpty else { return places[key] }
        var place = 0
        while place < names.count {
            if names[place] == key { return place }
            place += 1
        }
        return nil
    }

    /// The value of a key, to read a copy, or to change, add or remove it.
    @inlinable
    public subscript(key: Key) -> Value? {
        get { index(forKey: key).map { values[$0] } }
        _modify {
            // The value is moved out while it is changed, because a second reference would cause a copy.
            var value = takeOut(key)
            defer { putBack(value, key) }
            yield &value
        }
    }

    /// Adds a value for a new key and returns its index.
    @inlinable
    public mutating func append(_ value: Value, forKey key: Key) -> Int {
        precondition(index(forKey: key) == nil, "there is a value for \(key)")
        add(value, key)
        return values.count - 1
    }

    /// Removes a key and returns its value.
    @inlinable
    @discardableResult
    public mutating func removeValue(forKey key: Key) -> Value? {
        let value = takeOut(key)
        putBack(nil, key)
        return value
    }

    /// Swaps two values by moving them; the array's own method copies one.
    @inlinable
    mutating func swapValues(_ one: Int, _ other: Int) {
        values.withUnsafeMutableBufferPointer { $0.swapAt(one, other) }
    }

    @inlinable
    mutating func takeOut(_ key: Key) -> Value? {
        guard let place = index(forKey: key) else { return nil }
        swapValues(place, values.count - 1)
        return values.removeLast()
    }

    /// Completes what ``takeOut(_:)`` started.
    @inlinable
    mutating func putBack(_ value: Value?, _ key: Key) {
        guard let place = index(forKey: key) else {
            if let value { add(value, key) }
            return
        }
        if let value {
            values.append(value)
            swapValues(place, values.count - 1)
            return
        }
        // The last value is already in its place.
        let last = names.count - 1
        names.swapAt(place, last)
        names.removeLast()
        guard !places.isEmpty else { return }
        places[key] = nil
        if place < last { places[names[place]] = place }
    }

    @inlinable
    mutating func add(_ value: Value, _ key: Key) {
        names.append(key)
        values.append(value)
        if !places.isEmpty {
            places[key] = names.count - 1
        } else if names.count > DenseTable.fewKeys {
            for place in names.indices { places[names[place]] = place }
        }
    }
}
