import Foundation
import NIOHTTP1
import RoostCore
import RoostEncryption

/// What the nodes still have of one device's backup for one code, after it was removed or overwritten.
struct RetiredBackup: Decodable {
    struct Version: Decodable {
        let head: String
        let untilMs: Int64
    }

    private struct Answer: Decodable {
        let backups: [RetiredBackup]
    }

    let entries: [Data]
    /// The oldest first.
    let versions: [Version]

    var path: [[UInt8]] { entries.map { Array($0) } }
    var writer: DeviceID { BackupHead.writer(of: path) ?? 0 }

    /// Those of a typed code, in the order in which their devices were linked.
    static func all(of client: RoostClient, code: String) async throws(RoostClient.Failure) -> [RetiredBackup] {
        let keys: RecoveryKeys = try await client.ownChain().keys(ofTypedCode: code)
        let device: DeviceID = try await client.ownDevice().device
        let proof: [UInt8] = try RoostClient.Failure.converting { try keys.proof(for: device) }
        let body: [String: String] = ["code": String(keys.own.device), "signature": Data(proof).base64EncodedString()]
        do throws(RoostClient.Failure) {
            return try await client.request(.POST, "/v1/me/backup/retired", body, as: Answer.self).backups
        } catch {
            // A node of release 0.7 has none.
            guard case .refused("NOT_FOUND", _) = error else { throw error }
            return []
        }
    }
}
