import Foundation
import RoostOperator

/// Sample answers of nodes, with defaults for fields that a test does not need.
enum Samples {
    static func node(
        _ name: String, _ state: String = "serving", epoch: UInt64 = 3, slots: Int = 4, diskFull: Bool = false
    ) -> NodeReport {
        decoded([
            "name": name, "state": state, "zone": "default", "address": "\(name):7401", "clientAddress": "\(name):7400",
            "epoch": state == "waiting" ? 0 : epoch, "slots": slots, "sessions": 0, "pendingMessages": 0,
            "logBytes": 4096, "mediaBytes": 3 << 20, "diskFull": diskFull,
        ])
    }

    static func progress(
        planned: Int = 0, left: Int = 0, moving: Int = 0, isPaused: Bool = false, limit: UInt64 = 0,
        _ standings: KeyValuePairs<String, String> = ["n1": "member", "n2": "member", "n3": "member"]
    ) -> MoveProgress {
        let nodes: [[String: Any]] = standings.map {
            ["node": $0.key, "standing": $0.value, "arriving": 0, "bytesPulled": 0]
        }
        return decoded([
            "epoch": 7, "planned": planned, "left": left, "moving": moving, "isPaused": isPaused,
            "bytesPerSecondMax": limit, "nodes": nodes,
        ])
    }

    /// Four slots, each on all three nodes.
    static let ring: RingReport = fullRing(of: ["n1", "n2", "n3"], slots: 4)

    static func fullRing(of names: [String], slots: Int) -> RingReport {
        decoded(["cluster": "c1", "members": names, "slots": [[String]](repeating: names, count: slots)])
    }

    private static func decoded<Answer: Decodable>(_ fields: [String: Any]) -> Answer {
        do {
            return try JSONDecoder().decode(Answer.self, from: JSONSerialization.data(withJSONObject: fields))
        } catch {
            preconditionFailure("a sample is no \(Answer.self): \(error)")
        }
    }
}
