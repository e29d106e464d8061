import RoostBackup
import RoostCore
import Testing

@Suite struct RetentionTests {
    /// Monday, the first day of 2024.
    private static let newYear = 19_723

    private func backup(_ number: Int, day: Int) -> Retention.Backup {
        Retention.Backup(number: number, time: WallTime(unchecked: UInt64(Self.newYear + day - 1) * 86_400_000))
    }

    /// The numbers that are left after a run on each of these days.
    private func left(by rule: Retention, after days: [Int]) -> [Int] {
        var backups: [Retention.Backup] = []
        for (place, day) in days.enumerated() {
            backups.insert(backup(place + 1, day: day), at: 0)
            let staying = rule.staying(of: backups)
            backups.removeAll { staying[$0.number] == nil }
        }
        return backups.map(\.number).reversed()
    }

    @Test func `nightly runs leave the latest, the Mondays and the first days of the months`() {
        let rule = Retention(last: 2, weekly: 3, monthly: 3)
        #expect(left(by: rule, after: Array(1...110)) == [32, 61, 92, 99, 106, 109, 110])
    }

    @Test(arguments: [-730, 730])
    func `two runs with a wrong clock cost one monthly backup at most`(error: Int) {
        let days: [Int] = Array(1...100) + [101 + error, 102 + error, 103, 104]
        #expect(left(by: Retention(last: 1, monthly: 4), after: days) == [32, 61, 92, 101, 104])
    }

    @Test func `the last whole backup stays beside newer ones that lack something`() {
        let faults: [WritableKeyPath<Retention.Backup, Bool>] = [\.lacksData, \.isDamaged, \.isWithoutMedia]
        for fault in faults {
            var backups = (1...4).reversed().map { backup($0, day: $0) }
            for place in 0...1 { backups[place][keyPath: fault] = true }
            for place in 2...3 { backups[place].hasFiles = true }
            #expect(Retention(last: 1).staying(of: backups) == [4: .recent, 2: .lastWhole])
        }
    }

    @Test func `the last backup with files stays beside one without media, even if it is damaged`() {
        var backups = (1...2).reversed().map { backup($0, day: $0) }
        (backups[0].isWithoutMedia, backups[1].hasFiles, backups[1].isDamaged) = (true, true, true)
        #expect(Retention(last: 1).staying(of: backups) == [2: .recent, 1: .lastWhole])
    }

    @Test func `a week keeps a whole backup, and one under another key may be a weekly one`() {
        var backups = (2...5).reversed().map { backup($0, day: $0) } + [Retention.Backup(number: 1, time: nil)]
        backups[3].lacksData = true
        #expect(Retention(last: 1, weekly: 1).staying(of: backups) == [5: .recent, 3: .weekly, 1: .unread])
        #expect(Retention(last: 1).staying(of: backups) == [5: .recent])
    }

    @Test func `one under another key may be the last one with files`() {
        var backups = [backup(2, day: 2), Retention.Backup(number: 1, time: nil)]
        backups[0].isWithoutMedia = true
        #expect(Retention(last: 1).staying(of: backups) == [2: .recent, 1: .unread])
    }
}
