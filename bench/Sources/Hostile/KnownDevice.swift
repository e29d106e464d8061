import Foundation
import NIOHTTP1
import RoostConnection

/// A device without a token. It logs in with the pass of its last login, and then logs out again.
actor KnownDevice {
    struct Result: Encodable, Sendable {
        var tried: Int = 0
        var succeeded: Int = 0
    }

    private struct Session: Decodable {
        let token: String
        let devicePass: String?
    }

    /// Well within the attempts that an account's passes have.
    private static let loginsPerRun: Int = 6

    private let nodes: [NodeAddress]
    private let person: AccountFile.Account
    private var pass: String?
    /// Of the latest run.
    private(set) var result: Result = Result()

    init(of person: AccountFile.Account, nodes: [NodeAddress]) {
        self.person = person
        self.nodes = nodes
    }

    /// Spreads its logins over this time. The first run gets the first pass.
    func run(seconds: Int) async throws {
        result = Result()
        let start: ContinuousClock.Instant = .now
        for number in 1...Self.loginsPerRun {
            try await Task.sleep(until: start + Duration.seconds(seconds * number) / (Self.loginsPerRun + 1))
            result.tried += 1
            if await logsIn(at: NodeResources(nodes[number % nodes.count])) { result.succeeded += 1 }
        }
    }

    private func logsIn(at node: NodeResources) async -> Bool {
        let fields: [String: String?] = ["name": person.user, "password": person.password, "devicePass": pass]
        do {
            let body: [UInt8] = Array(try JSONEncoder().encode(fields))
            let answer: HTTPAnswer = try await node.request(.POST, "/v1/sessions", json: body)
            let session: Session = try JSONDecoder().decode(Session.self, from: Data(answer.body))
            pass = session.devicePass
            return try await node.request(.DELETE, "/v1/sessions", token: session.token).isSuccess
        } catch {
            return false
        }
    }
}
