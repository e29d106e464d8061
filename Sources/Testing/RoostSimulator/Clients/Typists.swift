import RoostCore
import RoostFrames

/// People watch each other and type.
final class Typists: Planner {
    private static let typingMillisecondsMax = 4000

    let agenda: Agenda
    private let people: Population
    private let sockets: ClientSockets
    private var presenceRandom: SeededRandom

    init(agenda: Agenda, people: Population, sockets: ClientSockets) {
        (self.agenda, self.people, self.sockets) = (agenda, people, sockets)
        presenceRandom = SeededRandom(seed: agenda.seed ^ 0x9E5E)
    }

    /// Everybody watches some people, and types to those to whom it writes.
    func plan() {
        for index in people.indices {
            people[index].watches = (0...2).map { _ in presenceRandom.below(people.count) }.filter { $0 != index }
            typeLater(index)
        }
    }

    private func typeLater(_ index: Int) {
        let pause = 200 + presenceRandom.below(Self.typingMillisecondsMax)
        agenda.add(.type(person: index), inMilliseconds: pause)
    }

    func type(_ index: Int) {
        guard isFaulty || people[index].left > 0 else { return }
        typeLater(index)
        guard case .online(_, let connection) = people[index].link,
            let stream = people[index].outbox.randomElement(using: &presenceRandom)
        else { return }
        let isRecording = presenceRandom.below(4) == 0
        sockets.send(
            .typing(to: people[stream.to].name, isRecording: isRecording), person: index, connection: connection)
    }
}
