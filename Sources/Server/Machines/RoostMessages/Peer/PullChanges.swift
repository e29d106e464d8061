import RoostCore

extension ReplicaRequest {
    /// Asks for the accounts in a range of names that differ from the sender's. The order is by account, then by
    /// address.
    public struct PullChanges: Equatable, Sendable {
        /// An account that the sender has.
        public struct Known: Equatable, Sendable {
            /// A hash of its name.
            public var name: UInt32
            /// A digest of everything that a copy would bring.
            public var digest: UInt64

            /// Makes an entry.
            public init(name: UInt32, digest: UInt64) {
                self.name = name
                self.digest = digest
            }
        }

        /// The sender's operation.
        public var token: GatewayToken
        /// The start of the range; `nil` for that of the slot.
        public var after: CopyCursor?
        /// The last account of the range; `nil` for the end of the slot.
        public var upTo: Address?
        /// All accounts that the sender has in the range.
        public var known: [Known]

        /// Makes a request.
        public init(token: GatewayToken, after: CopyCursor?, upTo: Address?, known: [Known]) {
            self.token = token
            self.after = after
            self.upTo = upTo
            self.known = known
        }
    }
}

extension CopyPage {
    /// An idle account as the log has it. It refers to no other record.
    public struct Bundle: Equatable, Sendable {
        /// The head of the record.
        public let head: BundleHead
        /// The encoded ``AccountBundle``.
        public let body: [UInt8]

        /// Makes a bundle.
        public init(head: BundleHead, body: [UInt8]) {
            self.head = head
            self.body = body
        }
    }
}

extension CopyCursor {
    private static let endMark = StreamKey(device: 0, stream: 2)

    /// The position after an account and all its parts.
    package init(afterAllOf whole: Address) {
        self.init(user: whole, part: .lastSeen, key: CopyCursor.endMark, reader: whole)
    }

    package var isAfterAll: Bool { part == .lastSeen && key == CopyCursor.endMark }
}
