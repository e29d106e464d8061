import Foundation
import Hummingbird
import NIOCore
import RoostCore
import RoostTransport

/// `POST /v1/keys`: the keys of many users. Each name has the permissions, and counts as the work, of a single request.
extension KeyResources {
    private struct Question: Decodable {
        let users: [String]
        let from: [Int]?
    }

    private struct Refusal: Encodable, Sendable {
        let user: String
        let error: ErrorAnswer.Fault
    }

    private enum Outcome: Encodable, Sendable {
        case found(Keys)
        case refused(Refusal)

        var keyBytes: Int {
            guard case .found(let keys) = self else { return 0 }
            return keys.entries.count * ChainEntry.byteCount + (keys.prekeys?.count ?? 0) * Prekey.byteCount
        }

        func encode(to encoder: any Encoder) throws {
            switch self {
            case .found(let keys): try keys.encode(to: encoder)
            case .refused(let refusal): try refusal.encode(to: encoder)
            }
        }
    }

    private struct Answer: ResponseEncodable {
        let keys: [Outcome]
    }

    private static let usersMax = 512
    private static let readsAtOnce = 16
    /// An answer ends early beyond this many bytes of keys, or after half of the time that it may take.
    private static let keyBytesMax = 1024 * 1024
    private static let timeMax = TimeSpan.seconds(15)

    func readMany(_ request: Request, _ context: ResourceContext) async throws -> Response {
        // A stolen device can use up the account's share, and must not keep the others from writing.
        let caller = try await access.caller(of: request, share: .device)
        let wanted = try KeyResources.wanted(try await RequestBody.decode(Question.self, request, context))
        let end = Instant.now + KeyResources.timeMax
        var outcomes: [Outcome] = []
        var bytes = 0
        repeat {
            let next = Array(wanted[outcomes.count...].prefix(KeyResources.readsAtOnce))
            _ = try await RequestTurns.current?.take(for: caller.name, extraUnits: next.count * Limits.requestWork)
            let read: [Outcome] = try await next.mapSideBySide {
                await outcome(of: $0.name, from: $0.from, for: caller)
            }
            outcomes += read
            bytes += read.reduce(0) { $0 + $1.keyBytes }
        } while outcomes.count < wanted.count && bytes < KeyResources.keyBytesMax && Instant.now < end
        return try Answer(keys: outcomes).response(from: request, context: context)
    }

    private static func wanted(_ question: Question) throws(Denial) -> [(name: UserName, from: Int)] {
        guard (1...usersMax).contains(question.users.count) else { throw .badRequest("name 1 to \(usersMax) users") }
        let starts = question.from ?? question.users.map { _ in 0 }
        guard starts.count == question.users.count else { throw .badRequest("from needs one number for each user") }
        var wanted: [(name: UserName, from: Int)] = []
        for (text, start) in zip(question.users, starts) {
            guard let name = UserName(text) else { throw .badUserName }
            wanted.append((name, try entryNumber(String(start))))
        }
        return wanted
    }

    private func outcome(of name: UserName, from: Int, for caller: AccountAccess.Caller) async -> Outcome {
        do throws(Denial) {
            return .found(try await shownKeys(of: name, from: from, for: caller))
        } catch {
            return .refused(Refusal(user: name.text, error: error.fault))
        }
    }
}
