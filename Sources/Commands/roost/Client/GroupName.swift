import Foundation
import RoostClient

/// The name of a group, as a script gives it. Capitals and outer spaces do not count.
struct GroupName: Sendable {
    private let name: String

    init(_ text: String) { name = text.trimmingCharacters(in: .whitespaces) }

    /// Asks the nodes: the history lacks new groups, and has those that the account has left.
    /// - Throws: a ``ChatFailure`` unless exactly one group has the name.
    func group(of client: RoostClient) async throws -> String {
        let ids: [String] = try await client.groups().filter {
            GroupName($0.name).name.lowercased() == name.lowercased()
        }
        .map(\.id)
        guard let id = ids.first else {
            throw ChatFailure("this account is in no group \(name): have it added, or write @NAME for a person")
        }
        guard ids.count == 1 else { throw ChatFailure(BareName.ambiguity(of: name, between: ids)) }
        return id
    }
}
