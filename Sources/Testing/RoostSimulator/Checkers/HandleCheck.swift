import RoostCore

/// No two accounts have one e-mail address or telephone number, and an account keeps the one that was confirmed.
package final class HandleCheck: Witness {
    /// One account takes a handle.
    private struct Taking {
        let user: UserName
        let claim: HandleClaim
        let begin: Instant
        /// When it ended or its client vanished; `nil` while it may still have an effect.
        var end: Instant?
        var isConfirmed = false
    }

    /// A time in which an account certainly has a handle. It has no end if it lasts until the end of the run.
    private typealias Holding = (user: UserName, handle: Handle, begin: Instant, end: Instant?)

    let journal: Journal
    private var takings: [Taking] = []

    package init(journal: Journal) { self.journal = journal }

    /// Takings are numbered in the order in which they begin.
    package func begin(_ claim: HandleClaim, by user: UserName) {
        takings.append(Taking(user: user, claim: claim, begin: now))
    }

    /// A client has vanished between two requests.
    func abandon(_ index: Int) { takings[index].end = now }

    /// A client has got its result. Checks that no two accounts have one handle at the same time.
    package func end(_ index: Int, isConfirmed: Bool, isAnswered: Bool) {
        // A request without an answer may still take effect.
        (takings[index].end, takings[index].isConfirmed) = (isAnswered ? now : nil, isConfirmed)
        let holdings: [Holding] = holdings
        for (place, one) in holdings.enumerated() {
            for other in holdings.dropFirst(place + 1) where other.handle == one.handle && other.user != one.user {
                guard one.begin < other.end ?? .distantFuture, other.begin < one.end ?? .distantFuture else { continue }
                return violate(.handles, "\(one.user.text) and \(other.user.text) have \(one.handle) at the same time")
            }
        }
    }

    /// The times in which accounts certainly have the handles that were confirmed: from the confirmation until they
    /// begin to take another handle of the same kind. Nothing is certain if the account had another operation at the
    /// same time, or one without an answer.
    private var holdings: [Holding] {
        takings.compactMap { taking in
            guard taking.isConfirmed, let end = taking.end else { return nil }
            let others = takings.filter {
                $0.user == taking.user && $0.claim.handle.kind == taking.claim.handle.kind && $0.claim != taking.claim
            }
            let isAlone = others.allSatisfy { $0.begin >= end || $0.end.map { $0 <= taking.begin } ?? false }
            guard isAlone else { return nil }
            return (taking.user, taking.claim.handle, end, others.map(\.begin).filter { $0 >= end }.min())
        }
    }

    /// Checks that the registers of the users and handles agree, after all work is done.
    func checkFinal(_ values: [Address: [UInt8]], of users: [UserName], _ handles: [Handle]) throws(ByteReaderError) {
        var accounts: [Account] = []
        for user in users { accounts.append(try Account(decoding: values[Address(user)] ?? [])) }
        for handle in handles {
            let owners = accounts.filter { $0.handle(handle.kind) == handle }
            guard owners.count < 2 else { return violate(.handles, "\(owners.map(\.name.text)) all have \(handle)") }
            guard let owner = owners.first else { continue }
            let holder = try HandleHolder(decoding: values[handle.address] ?? [])
            if holder.user != owner.name || !owner.has(handle, holder.id) {
                violate(.handles, "\(owner.name) has \(handle), and its register says \(holder.user)")
            }
        }
        // The register may have an earlier id, if the account had the handle before.
        for (user, handle, _, end) in holdings where end == nil {
            guard users.firstIndex(of: user).flatMap({ accounts[$0].handle(handle.kind) }) != handle else { continue }
            violate(.handles, "\(user) got \(handle) confirmed, but lacks it")
        }
    }
}
