import RoostConnection
import RoostCore
import RoostDevice
import RoostSession

extension [ClientSession.Action] {
    /// The actions with only the last `read` of each stream: it covers the earlier ones.
    var withLastReads: [ClientSession.Action] {
        var kept: [ClientSession.Action] = []
        for action in self {
            if case .write(.read(let from, let key, _)) = action {
                kept.removeAll {
                    if case .write(.read(from, key, _)) = $0 { true } else { false }
                }
            }
            kept.append(action)
        }
        return kept
    }
}

extension SocketEnd {
    /// Why the connection ended, in a few words.
    var words: String {
        switch self {
        case .closed(_, let reason): reason.isEmpty ? "the node closed the connection" : reason
        case .broken(let reason): reason
        }
    }
}
