import RoostCore
import Synchronization

/// An outbound event of a request whose token is valid. The request's work then counts against the account, and no
/// longer against the address. The event's promise succeeds when the account's share allows that work.
package final class AccountWork: Sendable {
    let account: UserName
    let client: IPAddress
    /// For a request that does the work of many, in units of `WorkShares`.
    let extraUnits: Int
    private let waited: Atomic<Bool> = Atomic(false)

    package init(of account: UserName, client: IPAddress, extraUnits: Int = 0) {
        self.account = account
        self.client = client
        self.extraUnits = extraUnits
    }

    /// Whether the account was beyond its share.
    package var hasWaited: Bool { waited.load(ordering: .acquiring) }

    func noteWait() { waited.store(true, ordering: .releasing) }
}
