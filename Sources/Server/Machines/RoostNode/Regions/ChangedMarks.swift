import RoostCore
import RoostRegisters

/// Users and groups with a new mark: of a move that is not finished, and of one that is.
struct ChangedMarks: Sendable {
    private var unfinished: [(user: Address, stage: HomeMark.Stage)] = []
    private var settled: [Address] = []

    mutating func note(_ mark: HomeMark, of user: Address, isFirst: Bool) {
        if mark.isUnderWay {
            unfinished.append((user, mark.stage))
        } else if !isFirst {
            settled.append(user)
        }
    }

    mutating func takeUnfinished() -> [(user: Address, stage: HomeMark.Stage)] { exchange(&unfinished, with: []) }

    mutating func takeSettled() -> [Address] { exchange(&settled, with: []) }
}
