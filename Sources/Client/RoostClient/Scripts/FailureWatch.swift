/// Finds what has failed after its call had returned. It takes no event away from the app's loops.
package struct FailureWatch: Sendable {
    private var position: Int?

    /// Watches from now on.
    package init(of client: isolated RoostClient) { position = client.eventLog.end }

    /// The first message, change or transfer that has failed since the last call. A loss after `sent` does not count.
    package mutating func next(in client: isolated RoostClient) -> String? {
        var log: EventLog = client.eventLog
        while let event = log.next(at: &position) {
            if let failure = FailureWatch.failure(in: event) { return failure }
        }
        return nil
    }

    private static func failure(in event: RoostClient.Event) -> String? {
        switch event {
        case .tick(let message) where message.isFromThisDevice && message.status == .failed && message.loss == nil:
            return RoostClient.FailedSend(message).description
        case .transfer(let transfer):
            guard case .failed(let reason) = transfer.state else { return nil }
            return "\(transfer.name): \(reason)"
        case .notice(let notice):
            switch notice {
            case .changeFailed, .changeTooLate: return notice.description
            default: return nil
            }
        case .overflow: return "too much has arrived at once to tell whether everything was sent: see /history"
        default: return nil
        }
    }
}
