/// A message of somebody else that this device has stored and not opened.
public struct UnopenedMessage: Equatable, Sendable {
    /// The message's id.
    public let id: MessageID
    /// Its place.
    public let place: Incoming.Place
    /// Whether the answer to a request that is on its way may open it.
    public let awaitsAnswer: Bool
}
