import Hummingbird
import RoostAPI
import RoostCore
import RoostRegisters
import RoostRing
import RoostStorage
import ServiceLifecycle
import Synchronization

/// The answer of `POST /admin/v1/read-token`.
public struct ReadTokenAnswer: Codable, Sendable {
    /// The token.
    public let token: String
    /// The members that have not confirmed that they have it.
    public let unreached: [String]
}

/// The cluster's token that only reads. A register decides it. Each node checks requests against its own copy, because
/// monitoring must go on without a majority.
final class ReadToken: Sendable {
    private struct Record: ClusterRecord {
        static let kind: StoredKind = .readToken
        let token: String
    }

    private struct Copy {
        var token: String?
        var saved: String?
        /// When the read began that gave `token`. A slow, earlier read must not bring a replaced token back.
        var readAt: ContinuousClock.Instant = .now
    }

    private static let fileName: String = "read-token"

    private let known: Mutex<Copy>
    private let files: AdminFiles

    init(files: AdminFiles) {
        let text: String? = files.read(Self.fileName) { try $0.readText(ReadToken.fileName) }
        // A file that was cut off has no line end, and its token could be guessed.
        let token: String? = text.flatMap { $0.hasSuffix("\n") ? String($0.dropLast()) : nil }
        known = Mutex(Copy(token: token, saved: token))
        self.files = files
    }

    private var token: String? { known.withLock { $0.token } }

    func matches(_ shown: String) -> Bool {
        token.map { constantTimeEqual(Array(shown.utf8), Array($0.utf8)) } ?? false
    }

    fileprivate func decide(replaces: Bool, in registers: any RegisterService) async throws -> String {
        let kept: String? = replaces ? nil : token
        let proposed: String = kept ?? AdminCaller.readPrefix + AdminPort.newSecret()
        do {
            let record: Record? = try await registers.update(Record.self) { record in
                if replaces || record == nil { record = Record(token: proposed) }
            }
            return record?.token ?? proposed
        } catch {
            guard let kept else { throw error }
            return kept
        }
    }

    /// Returns false if the register cannot be read now.
    fileprivate func refresh(from registers: any RegisterService) async -> Bool {
        let begun: ContinuousClock.Instant = .now
        let record: Record?
        do {
            record = try await registers.record(Record.self)
        } catch {
            return false
        }
        let isSaved: Bool = known.withLock { known in
            if let record, begun >= known.readAt { (known.token, known.readAt) = (record.token, begun) }
            return known.token == known.saved
        }
        guard !isSaved else { return true }
        _ = await files.write(Self.fileName) { [self] directory in
            guard let token else { return }
            try directory.writeText(Self.fileName, token + "\n")
            known.withLock { $0.saved = token }
        }
        return true
    }
}

/// Gives out the read token, and keeps this node's copy fresh.
struct ReadTokenResources: AdminFeature, Service {
    private struct Wish: Decodable {
        let replace: Bool?
    }

    private static let topic = Topic<Void, Bool>("readToken", .nothing, .flag(no: []))
    /// A node that has missed a change learns of it within this time.
    private static let pause: Duration = .seconds(10)
    private static let retryPause: Duration = .seconds(2)

    let copy: ReadToken
    let control: any NodeControl

    func add(to router: Router<ResourceContext>) {
        control.questions.answer(Self.topic) { await copy.refresh(from: control.registers) }
        router.post("/admin/v1/read-token") { request, context -> Response in
            let wish = try await RoostAPI.RequestBody.decode(
                Wish.self, request, context, empty: Wish(replace: nil))
            let members: [Member] = try await control.ring().members
            let token: String = try await copy.decide(replaces: wish.replace == true, in: control.registers)
            let replies = await control.questions.ask(all: members.map(\.id), Self.topic, ())
            let unreached: [String] = members.filter { replies[$0.id]?.answer != true }.map(\.name)
            return .json(ReadTokenAnswer(token: token, unreached: unreached.sorted()))
        }
    }

    func run() async throws {
        let refreshing = Task {
            while true {
                let isFresh: Bool = await copy.refresh(from: control.registers)
                try await Task.sleep(for: isFresh ? Self.pause : Self.retryPause)
            }
        }
        try await keep([refreshing])
    }
}
