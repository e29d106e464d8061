import RoostCore

/// The order of the nemeses: rounds of all of them, each round in a different order.
struct Schedule {
    private let options: NemesisOptions
    private let nemeses: [any Nemesis]
    private var round: [any Nemesis] = []
    private var roundsLeft: Int
    private let joinsPerRound: Int
    /// Nemeses that this machine does not allow, with the reasons.
    let leftOut: [String]

    init(_ options: NemesisOptions, cluster: Cluster) {
        self.options = options
        var possible: [any Nemesis] = []
        var leftOut: [String] = []
        for nemesis in Schedule.nemeses(options.form) where options.only.map(nemesis.name.contains) ?? true {
            if let obstacle = nemesis.obstacle(in: cluster) {
                leftOut.append("\(nemesis.name): \(obstacle)")
            } else {
                possible.append(nemesis)
            }
        }
        nemeses = possible
        let isWanted = options.only.map { "join".contains($0) || "leave".contains($0) } ?? true
        joinsPerRound = isWanted ? (options.joinCycles + options.rounds - 1) / options.rounds : 0
        self.leftOut = leftOut
        roundsLeft = options.rounds
    }

    /// Whether there is no nemesis to run.
    var isEmpty: Bool { nemeses.isEmpty && joinsPerRound == 0 }

    /// The next nemesis; `nil` when every round is done and enough messages are acknowledged.
    mutating func next(_ random: inout SeededRandom, acknowledged: Int) -> (any Nemesis)? {
        if round.isEmpty {
            guard !isEmpty, roundsLeft > 0 || acknowledged < options.messagesMin else { return nil }
            roundsLeft -= 1
            round = nemeses.shuffled(using: &random)
            addJoins(&random)
        }
        return round.popLast()
    }

    /// Each join is followed by a leave, so the cluster keeps its size. Every third join includes the death of another
    /// node.
    private mutating func addJoins(_ random: inout SeededRandom) {
        let places = (0..<joinsPerRound).map { _ in random.below(round.count + 1) }.sorted(by: >)
        for (index, place) in places.enumerated() {
            // The round is used from its end.
            round.insert(contentsOf: [Leave(), Join(killsAnother: index % 3 == 2)] as [any Nemesis], at: place)
        }
    }

    private static func nemeses(_ form: NemesisOptions.Form) -> [any Nemesis] {
        switch form {
        case .short:
            [
                KillNode(.owner), KillNode(.readerGateway), KillNode(.all), PauseNode(), CutClients(),
                Partition(shape: .oneWay), Partition(shape: .alone), HostileClients(),
            ]
        case .long:
            KillNode.Role.allCases.map { KillNode($0) } + Partition.Shape.allCases.map { Partition(shape: $0) }
                + [
                    PauseNode(), StopNode(), CutClients(), FullDisk(nodes: 1), FullDisk(nodes: 2), CorruptSegments(),
                    HostileClients(), RollingUpgrade(),
                ]
        }
    }
}
