import Foundation
import NIOHTTP1
import RoostConnection
import RoostFiles

/// The nodes keep a file for each account that has uploaded it. A client takes such a hold for a file that it forwards,
/// and ends it when the file's last message is deleted for everybody.
extension RoostClient {
    func holdFile(of message: Message, in step: Step) throws {
        guard try step.history.holdFile(of: message.id, in: message.conversation) else { throw Self.tooManyTransfers }
        step.afterCommit { self.startTransfers() }
    }

    func startReleasing() {
        guard files.isActive, files.releasing == nil else { return }
        do {
            guard let file = try read({ try $0.nextRelease() }) else { return }
            files.releasing = Task {
                await release(file)
                files.releasing = nil
                startReleasing()
            }
        } catch {
            report(error)
        }
    }

    private func release(_ file: FileID) async {
        do throws(Failure) {
            do throws(Failure) {
                try await request(.DELETE, "/v1/media/\(file)")
            } catch {
                guard case .refused("MEDIA_GONE", _) = error else { throw error }
            }
            try read { try $0.endRelease(of: "\(file)") }
        } catch {
            _ = await RoostClient.sleep(FileState.failurePause)
        }
    }
}
