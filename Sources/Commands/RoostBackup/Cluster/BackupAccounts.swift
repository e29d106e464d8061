/// A cluster's accounts: users, groups, claims and the cluster's own records, each with all of its parts.
public protocol BackupAccounts: Sendable {
    /// The accounts of a slot. An equal version means that nothing is new.
    func list(_ slot: Int) async throws -> [(name: String, version: UInt64)]
    /// Reads the first of these accounts, and as many of the next as fit one answer. One that is gone has no bytes.
    /// Throws ``BackupError/unreadable(name:)`` if the first one stays damaged.
    func read(_ names: [String], slot: Int) async throws -> [(name: String, bytes: [UInt8])]
    /// Counts what an account contains. Throws if this release cannot restore it.
    static func check(_ bytes: [UInt8]) throws -> (users: Int, groups: Int, messages: Int)
    /// Writes accounts of any slots. Calls may overlap and repeat.
    func restore(_ accounts: [[UInt8]]) async throws
}

extension BackupAccounts {
    /// Reads those of these accounts that still exist.
    func readAll(_ names: [String], slot: Int, take: ([UInt8]) async throws -> Void) async throws {
        var rest: ArraySlice<String> = names[...]
        while let first = rest.first {
            let answer: [(name: String, bytes: [UInt8])] = try await read(Array(rest.prefix(64)), slot: slot)
            guard !answer.isEmpty, rest.starts(with: answer.map(\.name)) else {
                throw BackupError.invalidAnswer(name: first)
            }
            for (_, bytes) in answer where !bytes.isEmpty { try await take(bytes) }
            rest.removeFirst(answer.count)
        }
    }
}
