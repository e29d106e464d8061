import HTTPTypes
import Hummingbird
import NIOCore
import RoostControl
import RoostCore
import RoostMembership
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostTransport

/// The admin resources for users. Only the admin port serves them.
struct UserAdminResources: Sendable {
    let registers: ShardRegisters
    let ending: AccountDeletion
    let control: ControlShell
    let shards: [ShardShell]

    func add(to router: Router<ResourceContext>) {
        router.get("/admin/v1/user") { request, _ in
            await AdminResources.answer { () async throws(AdminRefusal) in
                AdminResources.json(try await user(try UserAdminResources.name(in: request)))
            }
        }
        router.post("/admin/v1/user") { request, context in
            await AdminResources.answer { () async throws(AdminRefusal) in
                let body = try await AdminResources.body(UserActionRequest.self, of: request, context)
                guard let name = UserName(body.user) else { throw UserAdminResources.badName }
                try await act(body.action, on: name)
                return AdminResources.json(try await user(name))
            }
        }
        router.get("/admin/v1/queue") { request, _ in
            await AdminResources.answer { () async throws(AdminRefusal) in
                AdminResources.json(try await queue(of: try UserAdminResources.name(in: request)))
            }
        }
    }

    static let badName = AdminRefusal(
        .badRequest, "BAD_USER_NAME", "a user name is 1 to \(UserName.lengthMax) characters of a-z 0-9 . _ -")
    static let unknownUser = AdminRefusal(.notFound, "UNKNOWN_USER", "user not found: check the spelling")
    private static let unavailable = AdminRefusal(
        .serviceUnavailable, "UNAVAILABLE",
        "this node cannot reach the account: retry, or check the nodes with roost status")

    static func name(in request: Request) throws(AdminRefusal) -> UserName {
        guard let text = request.uri.queryParameters["user"], let name = UserName(String(text)) else { throw badName }
        return name
    }

    // MARK: Users

    private func user(_ name: UserName) async throws(AdminRefusal) -> UserAnswer {
        let account: Account
        switch AccountAnswer(await registers.perform(.read(Address(name)))) {
        case .account(let found?): account = found
        case .account(nil): throw UserAdminResources.unknownUser
        case .refused, .unavailable, .outcomeUnknown: throw UserAdminResources.unavailable
        }
        guard case .value(let value) = await registers.perform(.read(Address(name).part(People.part))) else {
            throw UserAdminResources.unavailable
        }
        let people: People
        do throws(ByteReaderError) {
            people = try People(decoding: value)
        } catch {
            throw AdminRefusal(.internalServerError, "UNREADABLE", "the contacts of \(name) are damaged: \(error)")
        }
        var answer = UserAnswer(account, people, owners: try await registers.place(of: Address(name)))
        let own: Region? = await control.record()?.region
        answer.region = (try await registers.foreignHome(of: Address(name)) ?? own)?.name
        return answer
    }

    private func act(_ action: UserActionRequest.Action, on name: UserName) async throws(AdminRefusal) {
        switch action {
        case .disable, .enable:
            let change = AccountChange.setDisabled(action == .disable)
            switch AccountAnswer(await registers.perform(.change(Address(name), .account(change)))) {
            case .account: return
            case .refused: throw AdminRefusal(.conflict, "NOT_IN_USE", "there is no active account of this name")
            case .unavailable, .outcomeUnknown: throw UserAdminResources.unavailable
            }
        case .delete:
            switch await ending.delete(name) {
            case .deleted: return
            case .unknownUser: throw UserAdminResources.unknownUser
            case .unavailable: throw UserAdminResources.unavailable
            }
        }
    }

    // MARK: Queues

    /// Waits up to five seconds for an idle account to be loaded.
    private func queue(of user: Address, in shard: ShardShell) async throws(AdminRefusal) -> QueueFacts? {
        for attempt in 0..<100 {
            let (isLoaded, facts): (Bool, QueueFacts?) = await withCheckedContinuation { continuation in
                shard.loop.scheduleTask(in: .milliseconds(Int64(attempt))) {
                    var isLoaded: Bool = false
                    shard.step { machine, actions in isLoaded = machine.load(user, into: &actions) }
                    continuation.resume(returning: (isLoaded, shard.queue(of: user)))
                }
            }
            if isLoaded { return facts }
        }
        throw UserAdminResources.unavailable
    }

    private func queue(of name: UserName) async throws(AdminRefusal) -> QueueAnswer {
        let user = Address(name)
        if let home = try await registers.foreignHome(of: user) { throw .elsewhere(name, in: home) }
        for shard in shards {
            guard let facts = try await queue(of: user, in: shard) else { continue }
            return QueueAnswer(facts, user: user, node: await control.read { $0.local.name })
        }
        let owners = await control.owners(of: user)
        throw owners.isEmpty
            ? .noRing
            : AdminRefusal(
                .conflict, "NOT_AN_OWNER",
                "this node has no copy of the mailbox: run the command on the machine of \(owners.joined(separator: " or "))"
            )
    }
}
