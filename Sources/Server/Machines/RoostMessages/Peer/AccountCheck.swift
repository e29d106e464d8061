import RoostConsensus
import RoostCore

extension ReplicaRequest {
    /// Asks an owner to confirm accounts before messages that all of their devices have stored are deleted. One
    /// question covers all pending accounts of a slot.
    public struct AccountCheck: Equatable, Sendable {
        /// The sender's operation.
        public var token: GatewayToken
        /// The accounts.
        public var accounts: [Account]

        /// An account as the sender has it.
        public struct Account: Equatable, Sendable {
            /// The user.
            public var user: Address
            /// The ballot under which the sender has accepted the account. It has promised nothing higher.
            public var ballot: Ballot

            /// Makes an entry.
            public init(user: Address, ballot: Ballot) {
                self.user = user
                self.ballot = ballot
            }
        }

        /// Makes a request.
        public init(token: GatewayToken, accounts: [Account]) {
            self.token = token
            self.accounts = accounts
        }
    }
}

extension GatewayReply {
    /// An account that differs from the one in the question.
    public struct AccountMismatch: Equatable, Sendable {
        /// The user.
        public var user: Address
        /// The owner's state, if it is newer.
        public var newer: RegisterState?

        /// Makes an entry.
        public init(user: Address, newer: RegisterState?) {
            self.user = user
            self.newer = newer
        }
    }
}
