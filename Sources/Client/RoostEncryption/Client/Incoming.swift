import RoostCore

/// A message as it arrived from the nodes.
public struct Incoming: Equatable, Sendable {
    /// The stream and number under which the nodes deliver a message. Read marks and a group's receipts refer to them.
    public struct Delivery: Hashable, Sendable {
        /// The author, or the group.
        public let from: Address
        /// The stream.
        public let key: StreamKey
        /// The message's number in it.
        public let number: StreamNumber

        /// Creates a delivery.
        public init(from: Address, key: StreamKey, number: StreamNumber) {
            self.from = from
            self.key = key
            self.number = number
        }
    }

    /// The place of a message: its stream, and its number there.
    public struct Place: Hashable, Sendable {
        /// The author.
        public let from: UserName
        /// The recipient: this person, a group, or somebody to whom another device of this person has written.
        public let to: Address
        /// The author's stream.
        public let key: StreamKey
        /// The message's number in the stream.
        public let number: StreamNumber
        /// When the sender's node received it.
        public let sentAt: WallTime
        /// How it came to this device.
        public let delivery: Delivery

        /// Creates a place. Without `delivery`, the message came on its author's stream.
        public init(
            from: UserName, to: Address, key: StreamKey, number: StreamNumber, sentAt: WallTime,
            delivery: Delivery? = nil
        ) {
            self.delivery = delivery ?? Delivery(from: Address(from), key: key, number: number)
            self.from = from
            self.to = to
            self.key = key
            self.number = number
            self.sentAt = sentAt
        }

        /// The group, or the other person as `reader` sees it.
        public func conversation(of reader: UserName) -> Address {
            to.isGroup || from == reader ? to : Address(from)
        }
    }

    /// The message's place.
    public let place: Place
    /// Whether it came with `kind: CONTROL`.
    public let isControl: Bool
    /// Its lifetime outside the payload; 0 for none.
    public let lifetimeSeconds: UInt32
    /// The encrypted bytes.
    public let body: [UInt8]

    /// Creates a message.
    public init(place: Place, isControl: Bool, lifetimeSeconds: UInt32, body: [UInt8]) {
        self.place = place
        self.isControl = isControl
        self.lifetimeSeconds = lifetimeSeconds
        self.body = body
    }

    /// The message's id, which needs no key; `nil` if the body has no known format.
    public var id: MessageID? {
        do throws(Refused) {
            let isGroup = body.first == GroupBody.format
            return MessageID(ofPayload: isGroup ? try GroupBody(body).payload : try PersonBody(body).payload)
        } catch {
            return nil
        }
    }

    var writer: Reader { Reader(user: place.from, device: place.key.device) }
    var route: Route { Route(from: place.from, device: place.key.device, to: place.to) }
}
