import RoostCore

extension ClientSession {
    /// What this device has stored of a stream from another device.
    struct InboundStream: Codable, Equatable, Sendable {
        let from: String
        let device: DeviceID
        let stream: StreamID
        /// Everything up to this number is stored and never shown again.
        var watermark: StreamNumber
        /// The user has seen everything up to this number.
        var readUpTo: StreamNumber = 0
        /// The node has probably received `read` up to this number.
        var readConfirmedUpTo: StreamNumber = 0
        /// The number to acknowledge at the end of the read cycle; 0 for none. It comes from this connection, not from
        /// the watermark: a cluster that lost an acknowledgement delivers again from a lower number and refuses an
        /// `ack` beyond what it has delivered.
        var ackDue: StreamNumber = 0

        private enum CodingKeys: String, CodingKey {
            case from, device, stream, watermark, readUpTo, readConfirmedUpTo
        }

        init(from: String, key: StreamKey) {
            self.from = from
            device = key.device
            stream = key.stream
            watermark = 0
        }

        var key: StreamKey { StreamKey(device: device, stream: stream) }
    }
}
