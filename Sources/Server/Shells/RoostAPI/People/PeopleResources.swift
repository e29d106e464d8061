import HTTPTypes
import Hummingbird
import RoostCore
import RoostMessages
import RoostRegisters
import RoostServerCore
import RoostTransport

/// `/v1/contacts` and `/v1/blocks`: the caller's contacts and block list.
struct PeopleResources: ClientFeature {
    let access: AccountAccess
    let mailboxes: any MailboxService

    struct Contacts: ResponseEncodable {
        let contacts: [String]
    }

    struct Blocked: ResponseEncodable {
        let blocked: [String]
    }

    var routes: [Route] {
        [
            Route("/v1/contacts", [(.get, contacts)]),
            Route("/v1/contacts/:name", [(.put, addContact), (.delete, removeContact)]),
            Route("/v1/blocks", [(.get, blocked)]),
            Route("/v1/blocks/:name", [(.put, block), (.delete, unblock)]),
        ]
    }

    /// `GET /v1/contacts`
    func contacts(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let people = try await access.people(of: caller.name)
        return try Contacts(contacts: people.contacts.map(\.text)).response(from: request, context: context)
    }

    /// `GET /v1/blocks`
    func blocked(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let people = try await access.people(of: caller.name)
        return try Blocked(blocked: people.blocked.map(\.text)).response(from: request, context: context)
    }

    /// `PUT /v1/contacts/{name}`
    func addContact(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let (caller, name) = try await pair(request, context)
        // The response tells whether the user exists, so it counts as a lookup.
        try access.limits.take(.lookup, .account(caller.name))
        guard try await access.account(named: name)?.isPerson == true else { throw Denial.unknownUser }
        try await access.change(caller.name, .add(name, .contacts), tooMany: .tooManyContacts)
        return Response(status: .noContent)
    }

    /// `DELETE /v1/contacts/{name}`
    func removeContact(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let (caller, name) = try await pair(request, context)
        try await access.change(caller.name, .remove(name, .contacts))
        return Response(status: .noContent)
    }

    /// `PUT /v1/blocks/{name}`
    func block(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let (caller, name) = try await pair(request, context)
        try await access.change(caller.name, .add(name, .blocked), tooMany: .tooManyBlocked)
        // Waiting messages from the blocked person are deleted as well.
        guard case .erased = await mailboxes.ask(.drop(user: Address(caller.name), from: Address(name))) else {
            throw Denial.outcomeUnknown
        }
        return Response(status: .noContent)
    }

    /// `DELETE /v1/blocks/{name}`
    func unblock(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let (caller, name) = try await pair(request, context)
        try await access.change(caller.name, .remove(name, .blocked))
        return Response(status: .noContent)
    }

    private func pair(
        _ request: Request, _ context: ResourceContext
    ) async throws(Denial) -> (AccountAccess.Caller, UserName) {
        let caller = try await access.caller(of: request)
        let name: UserName = try context.userName()
        guard name != caller.name else { throw .badRequest("you cannot add or block yourself") }
        return (caller, name)
    }
}
