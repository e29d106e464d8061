import Foundation
import NIOHTTP1

extension FileTransfers {
    /// Asks the nodes for the length of the longest file, in encrypted bytes.
    public func fileBytesMax() async throws(TransferFailure) -> Int {
        // Numbers of 64 bits are strings.
        struct Answer: Decodable { let fileBytesMax: String }
        let path = "/v1/media"
        let answer = try await firstAnswer(to: path)
        guard answer.isSuccess else { throw TransferAnswer(answer, of: path).failure }
        let malformed: ClientError = .malformedAnswer(url: path, reason: "the limits for files are missing")
        do {
            let text: String = try JSONDecoder().decode(Answer.self, from: Data(answer.body)).fileBytesMax
            guard let bytes = Int(text), bytes >= 0 else { throw malformed }
            return bytes
        } catch {
            throw .interrupted(malformed)
        }
    }

    /// Asks one node after the other, until one gives an answer that the others would give too.
    private func firstAnswer(to path: String) async throws(TransferFailure) -> HTTPAnswer {
        var failure = TransferFailure.interrupted(.unreachable(url: path, reason: "no node"))
        for node in nodes {
            do throws(ClientError) {
                let answer = try await NodeResources(node, token: token).request(.GET, path)
                let refusal = TransferAnswer(answer, of: path)
                guard refusal.isTemporary else { return answer }
                failure = .interrupted(refusal.error(of: node))
            } catch {
                failure = .interrupted(error)
            }
        }
        throw failure
    }
}
