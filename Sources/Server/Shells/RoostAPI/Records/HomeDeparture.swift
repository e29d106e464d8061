import RoostCore
import RoostRegisters

/// Begins the move of a user or a group with its fence. The owners do the rest.
package struct HomeDeparture: Sendable {
    package enum Outcome: Sendable {
        /// This request or another one has begun the move.
        case begun
        /// Another move is under way.
        case busy
        case silentHome
        case silentTarget
    }

    private static let attemptsMax: Int = 3

    private let registers: any RegisterService
    private let home: ClusterID
    private let target: ClusterID

    package init(registers: any RegisterService, from home: ClusterID, to target: ClusterID) {
        (self.registers, self.home, self.target) = (registers, home, target)
    }

    /// `knowsEras` says whether all nodes of the home are newer than release 0.7, because all owners must copy alike.
    package func begin(_ whole: Address, knowsEras: () async throws -> Bool) async rethrows -> Outcome {
        let key: Address = whole.part(.home)
        // The fence stops all messages, so it is not set for a move that cannot begin.
        guard case .value(let theirs) = await registers.perform(.inRegion(target, key, nil)) else {
            return .silentTarget
        }
        // A group has no next holder: the target's logs have only its own past, under lower ballots.
        if whole.kind == .user, let known = HomeMark(stored: theirs), try await knowsEras(),
            let outcome = await beginEra(at: key, after: known)
        {
            return outcome
        }
        switch await registers.perform(.inRegion(home, key, .home(.leave(for: target)))) {
        case .value: return .begun
        case .refused: return .busy
        case .unavailable, .outcomeUnknown: return .silentHome
        }
    }

    /// Returns `nil` if the fence is to follow.
    private func beginEra(at key: Address, after known: HomeMark) async -> Outcome? {
        for _ in 0..<Self.attemptsMax {
            guard case .value(let stored) = await registers.perform(.inRegion(home, key, nil)) else {
                return .silentHome
            }
            let own: HomeMark? = HomeMark(stored: stored)
            if let own, own.stage != .here { return own.region == target && own.stage != .arriving ? .begun : .busy }
            let era: HomeEra = HomeEra(after: [known, own ?? known])
            let first: HomeMark = HomeMark(version: era.firstVersion, region: home, stage: .here)
            switch await registers.perform(.inRegion(home, key, .replace(stored, with: first.encode()))) {
            case .value: return nil
            case .refused: continue
            case .unavailable, .outcomeUnknown: return .silentHome
            }
        }
        return .busy
    }
}
