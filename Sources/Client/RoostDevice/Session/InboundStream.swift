import RoostCore

extension ClientSession {
    /// What this device has stored of a stream from another device.
    struct InboundStream: Equatable, Sendable {
        let from: String
        let key: StreamKey
        /// Everything up to this number is stored and never shown again.
        var watermark: StreamNumber = 0
        /// The user has seen everything up to this number.
        var readUpTo: StreamNumber = 0
        /// The node has probably received `read` up to this number.
        var readConfirmedUpTo: StreamNumber = 0
        /// The number to acknowledge at the end of the read cycle; 0 for none. It comes from this connection, not from
        /// the watermark: a cluster that lost an acknowledgement delivers again from a lower number and refuses an
        /// `ack` beyond what it has delivered.
        var ackDue: StreamNumber = 0
    }
}
