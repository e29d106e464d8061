import RoostCore
import RoostEncryption

struct FileState {}

extension RoostClient {
    /// The progress or the end of a transfer.
    public struct Transfer: Equatable, Sendable {}

    func filesConnected() {}
    func filesStopped() {}
    func filesReceived(_ content: Content, from user: UserName, in step: Step) throws {}
    func filesRemoved(_ messages: [Message.ID], in step: Step) throws {}
}
