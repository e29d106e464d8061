/// One of the compared servers. The raw value is part of the names of its reports.
enum ComparedServer: String, CaseIterable, Codable {
    case relay
    case oneNode = "roost-1"
    case threeNodes = "roost-3"
    case mosquitto
    case ejabberd
    case nats
    case natsUnsynced = "nats-unsynced"

    var name: String {
        switch self {
        case .relay: "bare relay"
        case .oneNode: "Roost, one node"
        case .threeNodes: "Roost, three nodes"
        case .mosquitto: "Mosquitto, QoS 1"
        case .ejabberd: "ejabberd, XEP-0184"
        case .nats: "JetStream, synced"
        case .natsUnsynced: "JetStream, default"
        }
    }

    /// Where an acknowledged message is stored.
    var promise: String {
        switch self {
        case .relay: "nowhere: it is passed on or lost"
        case .oneNode: "on 1 disk, synced"
        case .threeNodes: "on 2 of 3 disks, synced, then on the third"
        case .mosquitto: "in the memory of 1 process"
        case .ejabberd: "in the memory of 1 process; only the receiver acknowledges"
        case .nats: "on 2 of 3 servers; each syncs when it stores it"
        case .natsUnsynced: "on 2 of 3 servers, synced within 2 minutes"
        }
    }
}
