import Hummingbird
import RoostAPI
import RoostCore
import RoostRegisters
import RoostRing

/// The admin resources for groups. Only the admin port serves them.
struct GroupAdminResources: AdminFeature {
    let control: any NodeControl

    func add(to router: Router<ResourceContext>) {
        router.answer(get: "/admin/v1/group") { try await group(try Self.address(in: $0)) }
    }

    private static func address(in request: Request) throws(Denial) -> Address {
        guard let text = request.uri.queryParameters["group"], let address = Address(String(text)),
            address.isGroup
        else {
            throw Denial(.invalid, "BAD_GROUP", "a group address is ~ and 16 lowercase hexadecimal digits")
        }
        return address
    }

    private func group(_ address: Address) async throws(Denial) -> GroupAnswer {
        guard case .value(let value) = await control.registers.perform(.read(address)) else {
            throw Denial.retry("this node cannot reach the group: retry, or check the nodes with roost status")
        }
        guard !value.isEmpty else { throw Denial(.missing, "UNKNOWN_GROUP", "there is no such group") }
        guard let group = Group(stored: value) else {
            throw Denial(.broken, "UNREADABLE", "the member list of \(address) is damaged")
        }
        guard let order = await control.registers.order(of: address) else {
            throw Denial.retry(
                "the sequence of \(address) cannot be read: check the nodes with roost status, then retry")
        }
        return GroupAnswer(group, order: order, at: address, owners: try await control.place(of: address))
    }
}
