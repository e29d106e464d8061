import RoostCore
import RoostRegisters
import RoostServerCore

/// Reads and changes accounts for the resources. Register results become values, or denials.
public struct AccountAccess: Sendable {
    let registers: any RegisterService
    /// Limits the requests that can change something.
    var limits: RequestLimits

    /// Creates the access; without `limits`, nothing is counted.
    public init(registers: any RegisterService, limits: RequestLimits? = nil) {
        self.registers = registers
        self.limits = limits ?? RequestLimits.none
    }

    /// The authenticated account and device of a request.
    public struct Caller: Sendable {
        /// The account.
        public let account: Account
        /// The device whose token the request has.
        public let device: DeviceID

        /// The account's name.
        public var name: UserName { account.name }
    }

    // MARK: Accounts

    /// The account with this name, in any state; `nil` when the name was never taken.
    public func account(named name: UserName) async throws(Denial) -> Account? {
        try account(in: AccountAnswer(await registers.perform(.read(Address(name)))))
    }

    /// Changes an account and returns the new state.
    @discardableResult
    public func change(_ name: UserName, _ change: AccountChange) async throws(Denial) -> Account {
        let answer = AccountAnswer(await registers.carryOut(.change(Address(name), .account(change))))
        guard let account = try account(in: answer) else { throw .internalError }
        return account
    }

    /// Ends a login. A read at the same time can restart the round, which then finds its own removal. So the account
    /// from before decides whether the device is unknown.
    package func end(
        _ device: DeviceID, of name: UserName, in before: Account?, by ending: (DeviceID) -> AccountChange
    ) async throws(Denial) {
        do throws(Denial) {
            try await change(name, ending(device))
        } catch {
            guard error == .unknownDevice, before?.tokenMark(of: device) != nil else { throw error }
        }
    }

    private func account(in answer: AccountAnswer) throws(Denial) -> Account? {
        switch answer {
        case .account(let account): return account
        case .refused(.exists): throw .nameTaken
        case .refused(.tooManyDevices): throw .tooManyDevices
        case .refused(.unknown): throw .unknownUser
        case .refused(.unknownDevice): throw .unknownDevice
        case .refused(.disabled): throw .accountDisabled
        case .refused(.passwordChanged), .refused(.claimGone): throw .changedMeanwhile
        case .refused(.unreadable): throw .internalError
        case .unavailable: throw .unavailable
        case .outcomeUnknown: throw .outcomeUnknown
        }
    }

    // MARK: Lists

    /// The contacts and the block list of a user.
    func people(of name: UserName) async throws(Denial) -> People {
        try people(in: await registers.perform(.read(Address(name).part(People.part))), tooMany: .internalError)
    }

    /// Changes a user's contacts or block list and returns the new state. Throws `tooMany` when the list is full.
    @discardableResult
    func change(
        _ name: UserName, _ change: PeopleChange, tooMany: Denial = .internalError
    ) async throws(Denial) -> People {
        let address = Address(name).part(People.part)
        return try people(in: await registers.carryOut(.change(address, .people(change))), tooMany: tooMany)
    }

    private func people(in answer: RegisterAnswer, tooMany: Denial) throws(Denial) -> People {
        let value = try answer.value { $0 == PeopleChange.Refusal.full.rawValue ? tooMany : .internalError }
        return try coded(People(decoding: value))
    }

    // MARK: Handles

    /// The account with a handle; `nil` for none. Both the handle's register and the account must agree.
    package func account(with handle: Handle) async throws(Denial) -> Account? {
        let value = try await registers.perform(.read(handle.address)).value()
        guard !value.isEmpty else { return nil }
        let holder: HandleHolder = try coded(HandleHolder(decoding: value))
        let account = try await account(named: holder.user)
        return account?.has(handle, holder.id) == true ? account : nil
    }

    /// Claims a handle for an account.
    package func reserve(_ handle: Handle, for name: UserName, id: UniqueID) async throws(Denial) -> Account {
        // Checked first, because even the start of a claim is a write.
        guard try await account(with: handle).map({ $0.name == name }) ?? true else { throw .taken(handle) }
        var reservation = HandleReservation(user: name, claim: HandleClaim(handle: handle, id: id))
        var request = reservation.first
        while true {
            switch reservation.answered(await registers.carryOut(request)) {
            case .ask(let next): request = next
            case .ended(.taken(let account)): return account
            case .ended(.anothers): throw .taken(handle)
            case .ended(.superseded): throw .changedMeanwhile
            case .ended(.noAccount): throw .unauthenticated
            case .ended(.contended): throw .overloaded
            case .ended(.unreadable): throw .internalError
            case .ended(.unavailable): throw .outcomeUnknown
            }
        }
    }

    /// Releases a handle. Its register may still name the account for a while: that claim is stale, and others may take
    /// it over.
    func drop(_ claim: HandleClaim, of name: UserName) async throws(Denial) {
        try await change(name, .dropClaim(claim))
        _ = await registers.carryOut(HandleReservation.release(claim, of: name))
    }
}

extension Account {
    /// Whether the account belongs to somebody, even if it is disabled for now.
    package var isPerson: Bool { state == .active || state == .disabled }
}
