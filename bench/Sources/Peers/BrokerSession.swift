import NIOCore

/// One end of a pair on a broker: it subscribes to its own topic, and publishes to that of the other end.
protocol BrokerSession: PeerSocketDelegate {
    func publish(_ payload: [UInt8])
    func flush()
    func close()
}

/// The events of a ``BrokerSession``.
protocol BrokerSessionDelegate: AnyObject {
    /// The user is logged in, and the subscription is active.
    func ready()
    /// A message was published to the topic. The session acks it.
    func received(_ payload: ByteBuffer) throws
    /// The broker has accepted the oldest unconfirmed publication.
    func taken()
    func ended(_ why: String)
}
