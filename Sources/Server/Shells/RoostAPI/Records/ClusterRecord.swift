import Foundation
import RoostConsensus
import RoostCore
import RoostRegisters

/// A small value that belongs to the cluster, not to a user or a group: an invitation, say. It is stored as JSON in a
/// register of its own. A later release must decode it, so fields are only added, as optionals.
///
/// Each region has its own records. One about a user does not follow a move: make it a part of the user instead.
public protocol ClusterRecord: Codable, Equatable, Sendable {
    /// Its row in the table, with the place `ofCluster`.
    static var kind: StoredKind { get }
}

extension ClusterRecord {
    /// The register of a key. It has the form of a group's part, which every release stores and moves without reading.
    public static func address(of key: String) -> Address {
        let number: UInt64 = digest(of: key).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        return Address(group: GroupID(number)).part(kind)
    }

    /// The record in a register's value, whatever its key is.
    package static func record(in value: [UInt8]) throws(Denial) -> Self? {
        try StoredRecord<Self>.decode(value)?.record
    }

    fileprivate static func digest(of key: String) -> Data {
        Data(SHA256.hash(Array("\(kind.rawValue)/\(key)".utf8)))
    }
}

/// The address holds only 64 bits of the key's hash, so the value holds all of it. The key itself may be a secret.
private struct StoredRecord<Record: ClusterRecord>: Codable {
    let digest: Data
    let record: Record

    static func decode(_ value: [UInt8]) throws(Denial) -> StoredRecord? {
        guard !value.isEmpty else { return nil }
        return try coded(JSONDecoder().decode(StoredRecord.self, from: Data(value)))
    }

    func encode() throws(Denial) -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let value: [UInt8] = try coded(Array(encoder.encode(self)))
        guard value.count <= StoredChange.valueBytesMax else { throw .internalError }
        return value
    }
}

extension RegisterService {
    /// Reads a record; `nil` if the key has none.
    public func record<Record: ClusterRecord>(_ type: Record.Type, key: String = "") async throws(Denial) -> Record? {
        let stored = try StoredRecord<Record>.decode(try await perform(.read(Record.address(of: key))).value())
        return stored?.digest == Record.digest(of: key) ? stored?.record : nil
    }

    /// Changes a record by compare and swap, and returns the result. `nil` stands for no record.
    ///
    /// `edit` runs again after a conflict, perhaps on a value that already contains its change. Two callers that write
    /// the same bytes both succeed. So an edit that must count once stores an id of its own, and looks for it.
    @discardableResult
    public func update<Record: ClusterRecord>(
        _ type: Record.Type, key: String = "", _ edit: (inout Record?) throws -> Void
    ) async throws -> Record? {
        let (address, digest) = (Record.address(of: key), Record.digest(of: key))
        for attempt in 1...24 {
            let old: [UInt8] = try await perform(.read(address)).value()
            let stored = try StoredRecord<Record>.decode(old)
            if let stored, stored.digest != digest { throw Denial.internalError }
            var record: Record? = stored?.record
            try edit(&record)
            if record == stored?.record { return record }
            let new: [UInt8] = try record.map { try StoredRecord(digest: digest, record: $0).encode() } ?? []
            let answer: RegisterAnswer = await perform(.change(address, .replace(old, with: new)))
            guard case .refused = answer else {
                _ = try answer.value()
                return record
            }
            try await Task.sleep(for: .milliseconds(Int.random(in: 0...attempt * attempt)))
        }
        // An earlier try of a refused swap may have been accepted, and then overwritten.
        throw Denial.outcomeUnknown
    }
}
