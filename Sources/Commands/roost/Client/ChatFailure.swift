import RoostClient
import RoostCore

/// Why a command of a chat user has failed, in words that are safe for a terminal.
struct ChatFailure: Error, CustomStringConvertible {
    let description: String

    static let notLinked = ChatFailure("this device is not linked to the account yet: `roost chat` shows how")

    init(_ description: String) {
        self.description = description.escapedForTerminal
    }

    /// Converts the failures of the library, which may quote a node.
    static func escaping(_ body: () async throws -> Void) async throws {
        do {
            try await body()
        } catch let failure as RoostClient.Failure {
            throw ChatFailure(failure.description)
        }
    }
}
