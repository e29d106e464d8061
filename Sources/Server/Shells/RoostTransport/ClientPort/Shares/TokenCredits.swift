import NIOHTTP1
import Synchronization

/// Remembers the tokens that were valid lately. Their requests need not wait for their address before they are checked.
///
/// Each such request takes a credit, which returns once its account has paid. So an ended token soon has none.
final class TokenCredits: Sendable {
    /// A browser sends six requests at once, and more through a proxy.
    private static let creditsMax: Int = 16
    /// A token that loses its place waits for its address once more.
    private static let placeCount: Int = 1 << 15

    private let places: Mutex<[(token: Int, credits: Int)]> = Mutex(
        Array(repeating: (token: 0, credits: 0), count: TokenCredits.placeCount))

    /// A hash of the token of a request for a resource. It differs in each process, so nobody can forge it.
    static func token(of head: HTTPRequestHead) -> Int? {
        guard head.uri.utf8.starts(with: "/v1/".utf8), head.path != UpgradeRequest.path else { return nil }
        return UpgradeRequest.bearerToken(in: head.headers.first(name: "Authorization"))
            .map { Array($0.utf8).hashValue }
    }

    /// Takes a credit, if the token has one.
    func take(_ token: Int) -> Bool {
        let index: Int = token & (Self.placeCount - 1)
        return places.withLock { places in
            guard places[index].token == token, places[index].credits > 0 else { return false }
            places[index].credits -= 1
            return true
        }
    }

    /// The token's account has paid for a request.
    func grant(_ token: Int) {
        let index: Int = token & (Self.placeCount - 1)
        places.withLock { places in
            let credits: Int = places[index].token == token ? places[index].credits + 1 : Self.creditsMax
            places[index] = (token, min(credits, Self.creditsMax))
        }
    }
}
