import RoostMembership
import RoostRing
import RoostServerCore
import RoostSettings

/// The text that a node prints on standard output once clients can connect.
struct NodeBanner {
    let settings: NodeSettings
    let local: MemberDescription
    let record: EpochRecord?
    /// The address of the admin port.
    let admin: String

    var text: String {
        let ring = record.map { "epoch \($0.number) of cluster \($0.clusterID), \($0.members.count) members" }
        func state(_ file: String) -> String { file.isEmpty ? "not encrypted" : "encrypted" }
        return """
            roost \(RoostVersion.text)  node \(local.name)  \(local.id)  boot \(local.boot)
              data       \(settings.dataDirectory)  (synced to disk before every answer, \(state(settings.dataKey)))
              clients    \(settings.listen)  (HTTP and WebSocket, \(settings.servesHTTPS ? "encrypted" : "not encrypted"))
              peers      \(settings.peerListen)  (TCP and UDP, \(state(settings.tls.clusterKey))), advertised as \(settings.advertise)
              operators  \(admin)  (roost status and other commands find it by themselves)
              ring       \(ring ?? "none yet: start the other nodes, then run roost init on one of them")

            """
    }
}
