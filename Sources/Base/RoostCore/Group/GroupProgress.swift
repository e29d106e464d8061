/// How many members of a group have received and read its messages. The size does not depend on the number of members.
///
/// The counts are lower bounds: they may be too low for a moment, or where steps were left out, but never too high.
public struct GroupProgress: Hashable, Sendable {
    /// The number of members that have reached a point.
    public struct Step: Hashable, Sendable {
        /// The number in the group's order up to which they have everything.
        public var upTo: StreamNumber
        /// The number of members.
        public var members: UInt32

        /// Creates a step.
        public init(upTo: StreamNumber, members: UInt32) {
            self.upTo = upTo
            self.members = members
        }
    }

    /// The maximum number of steps of each kind.
    public static let stepsMax = 16

    /// All members whose first event is in order, including the reader of this progress.
    public var members: UInt32
    /// What the members' devices have stored: highest number first.
    public var delivered: [Step]
    /// How far members have read. Members who hide it do not count.
    public var read: [Step]

    /// Creates a progress from its parts.
    public init(members: UInt32, delivered: [Step], read: [Step]) {
        self.members = members
        self.delivered = delivered
        self.read = read
    }

    /// Counts the progress of members.
    /// - Parameters:
    ///   - delivered: how far each member's devices have stored the stream.
    ///   - read: how far each member has read the stream.
    public init(delivered: [StreamNumber], read: [StreamNumber]) {
        self.init(
            members: UInt32(clamping: delivered.count), delivered: GroupProgress.steps(delivered),
            read: GroupProgress.steps(read))
    }

    /// The highest steps and the lowest one, which tells what all members have.
    private static func steps(_ numbers: [StreamNumber]) -> [Step] {
        var steps: [Step] = []
        for (index, number) in numbers.sorted(by: >).enumerated() where number > 0 {
            let members = UInt32(clamping: index + 1)
            if steps.last?.upTo == number {
                steps[steps.count - 1].members = members
            } else {
                steps.append(Step(upTo: number, members: members))
            }
        }
        guard steps.count > stepsMax, let lowest = steps.last else { return steps }
        return steps.prefix(stepsMax - 1) + [lowest]
    }

    /// The progress without reads, for members who hide their own.
    public var withoutReads: GroupProgress { GroupProgress(members: members, delivered: delivered, read: []) }

    /// The minimum number of members that have stored a message.
    public func deliveredCount(of number: StreamNumber) -> UInt32 { GroupProgress.count(delivered, number) }

    /// The minimum number of members that have read a message.
    public func readCount(of number: StreamNumber) -> UInt32 { GroupProgress.count(read, number) }

    private static func count(_ steps: [Step], _ number: StreamNumber) -> UInt32 {
        steps.last { $0.upTo >= number }?.members ?? 0
    }
}
