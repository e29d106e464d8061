import Foundation
import Histogram
import NIOHTTP1
import RoostConnection

/// The HTTP requests of honest people during a run: a health check, a login, a search, and their unread counts. Each
/// request opens a new connection, like a new client does.
actor BackgroundRequests {
    struct Result: Codable, Sendable {
        var requests = 0
        var latency: LatencyResult
        /// Requests that were refused or not answered, by their code.
        var failures: [String: Int]
    }

    private let nodes: [NodeAddress]
    private let people: [AccountFile.Account]
    private var histogram = Histogram<UInt64>(
        highestTrackableValue: 3_600_000_000, numberOfSignificantValueDigits: .three)
    private var failures: [String: Int] = [:]
    private var requests = 0

    /// The pause between two requests.
    private static let interval = Duration.milliseconds(100)

    init(nodes: [NodeAddress], people: [AccountFile.Account]) {
        self.nodes = nodes
        self.people = people
    }

    /// Sends one request after the other for this long.
    func run(seconds: Int) async throws {
        let end = ContinuousClock.now.advanced(by: .seconds(seconds))
        while ContinuousClock.now < end {
            await run(requests)
            requests += 1
            try await Task.sleep(for: BackgroundRequests.interval)
        }
    }

    var result: Result { Result(requests: requests, latency: LatencyResult([histogram]), failures: failures) }

    private func run(_ number: Int) async {
        // Each person makes all five kinds of request.
        let person = people[number / 5 % people.count]
        let other = people[(number / 5 + 1) % people.count]
        let node = NodeResources(nodes[number % nodes.count])
        let token = person.devices.first?.token
        let start = ContinuousClock.now
        do throws(ClientError) {
            switch number % 5 {
            case 0: _ = try await node.get("/livez")
            case 1: _ = try await node.get("/readyz")
            case 2: _ = try await node.get("/v1/unread", token: token)
            case 3: _ = try await node.get("/v1/users/\(other.user)", token: token)
            default:
                let device = try await node.logIn(person.user, password: person.password)
                histogram.record(microseconds(since: start))
                // A login creates a device, and accounts may have only a few.
                let answer = try await node.request(.DELETE, "/v1/sessions", token: device.token)
                guard answer.isSuccess else { throw answer.refusal(of: "/v1/sessions") }
                return
            }
            histogram.record(microseconds(since: start))
        } catch {
            failures[BackgroundRequests.name(of: error), default: 0] += 1
        }
    }

    private func microseconds(since start: ContinuousClock.Instant) -> UInt64 {
        UInt64(max(0, start.duration(to: .now) / .microseconds(1)))
    }

    private static func name(of error: ClientError) -> String {
        switch error {
        case .refused(_, _, let code, _): code
        case .unreachable: "not connected"
        case .timedOut: "timeout"
        case .connectionLost: "connection lost"
        case .invalidAddress, .malformedAnswer: "\(error)"
        }
    }
}
