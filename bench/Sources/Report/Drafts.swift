import Foundation
import NIOHTTP1
import RoostConnection
import RoostServerCore
import Synchronization

/// The programs of this run that were built without the optimizer. Every form of its report names them.
enum Drafts {
    private struct Readiness: Decodable {
        let draft: Bool?
    }

    private static let found: Mutex<Set<String>> = Mutex(RoostVersion.isDraft ? ["the load generator"] : [])

    static var names: [String] { found.withLock { $0.sorted() } }

    /// Notes the drafts among these nodes. Throws an error with the URL of the first one that is not ready.
    static func find(amongReady nodes: [NodeAddress]) async throws {
        for node in nodes {
            let answer = try await NodeResources(node).request(.GET, "/readyz")
            guard answer.isSuccess else {
                throw BenchFailure("\(node) is not ready: \(String(decoding: answer.body, as: UTF8.self))")
            }
            do {
                if try JSONDecoder().decode(Readiness.self, from: Data(answer.body)).draft == true { note("\(node)") }
            } catch {
                // A proxy may answer this path by itself.
            }
        }
    }

    static func note(_ name: String) {
        found.withLock { _ = $0.insert(name) }
    }

    /// The text of a report, with a warning if a draft took part.
    static func labelled(_ text: String) -> String {
        guard !names.isEmpty else { return text }
        return """
            \(text)
            DRAFT, not optimized: \(names.joined(separator: ", ")).
            These figures do not show Roost's speed. To measure it: ./cluster/down; ./cluster/up
            """
    }

    /// The JSON of a report, with the key `drafts` if one took part.
    struct Labelled<Content: Encodable>: Encodable {
        private enum Key: CodingKey { case drafts }

        let content: Content

        func encode(to encoder: any Encoder) throws {
            try content.encode(to: encoder)
            var container: KeyedEncodingContainer<Key> = encoder.container(keyedBy: Key.self)
            if !Drafts.names.isEmpty { try container.encode(Drafts.names, forKey: .drafts) }
        }
    }
}
