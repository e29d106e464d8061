import RoostCore
import RoostRegisters

/// What a request can show of its right to an account.
enum Proof: Sendable {
    /// The token of a device.
    case login
    /// The token of a device that the chain lists, or the signature of such a device.
    case linkedDevice
    /// The password, or a ticket of single sign-on in its place.
    case password
    /// The signature of the recovery code.
    case code
    /// The same, after an operator has ended the code.
    case endedCode
    /// The entries of the chain count as accepted before, and lost by a restore: see ``EntryProofs``.
    case restore
}

/// What takes more than a login. The manual's page on security has this table, and the tests read it there.
enum Deed: Sendable {
    /// To answer a new device's request for a link, or to save a backup of chats.
    case actAsLinkedDevice
    /// To sign an entry of the chain. The login is that of the signer.
    case signEntry
    /// To remove another linked device, or to end its pushes.
    case endDevice
    case setPassword
    case connectSignOn
    case makeCode
    case endCode
    case beginIdentity
    case deleteAccount

    enum Verdict: Equatable, Sendable {
        case allowed
        /// Allowed, unless a device has set the password lately. Its thief must not end the owner's way back.
        case unlessProtected
        case needsPassword
        case refused
    }

    /// Each of these sets is enough.
    private var ways: [Set<Proof>] {
        switch self {
        case .actAsLinkedDevice: [[.login, .linkedDevice]]
        case .signEntry: [[.login, .linkedDevice], [.code], [.endedCode], [.restore]]
        case .endDevice: [[.login, .password], [.login, .code], [.login, .endedCode], [.login, .restore]]
        case .setPassword: [[.login, .password], [.login, .linkedDevice], [.code]]
        case .makeCode, .endCode: [[.login, .password], [.login, .restore]]
        case .connectSignOn, .beginIdentity, .deleteAccount: [[.login, .password]]
        }
    }

    func verdict(on proofs: Set<Proof>) -> Verdict {
        guard ways.contains(where: { $0.isSubset(of: proofs) }) else {
            return ways.contains { $0.subtracting(proofs) == [.password] } ? .needsPassword : .refused
        }
        return [.endCode, .beginIdentity, .deleteAccount].contains(self) ? .unlessProtected : .allowed
    }
}

extension PublishedKeys {
    /// What a checked signature shows.
    func proof(of signer: DeviceID) -> Proof {
        device(signer)?.isEndedCode == true ? .endedCode : signer.isRecoveryCode ? .code : .linkedDevice
    }
}

extension AccountAccess.Caller {
    /// Throws unless the account's chain lets the caller act as a linked device. Returns that chain.
    @discardableResult
    func linked(in keys: PublishedKeys?) throws(Denial) -> PublishedKeys {
        let proofs: Set<Proof> = keys?.device(device) == nil ? [.login] : [.login, .linkedDevice]
        guard let keys, Deed.actAsLinkedDevice.verdict(on: proofs) == .allowed else { throw .noKeys }
        return keys
    }
}
