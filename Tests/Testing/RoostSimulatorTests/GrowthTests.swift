import RoostSimulator
import Testing

@Suite("Steps among many accounts")
struct GrowthTests {
    /// The incidents whose longest step more than doubles with ten times the accounts.
    private func growing(from accounts: Int, areIdle: Bool) throws -> [String] {
        let costs: [[GrowthStudy.Incident: StepCost]] = [accounts, 10 * accounts].map { count in
            var study = GrowthStudy(accounts: count, areIdle: areIdle)
            let costs = study.run()
            let violations: [Violation] = study.violations
            #expect(violations.isEmpty)
            return costs
        }
        var found: [String] = []
        for incident in GrowthStudy.Incident.allCases {
            let few = try #require(costs[0][incident])
            let many = try #require(costs[1][incident])
            #expect(few.actions > 0)
            if many.work > 2 * few.work || many.actions > 2 * few.actions || many.bytes > 2 * few.bytes {
                found.append("\(incident): from \(few) to \(many)")
            }
        }
        return found
    }

    @Test func `no step grows with the number of idle accounts`() throws {
        #expect(try growing(from: 256, areIdle: true) == [])
    }

    @Test func `the growth of steps is noticed if all accounts are in memory`() throws {
        #expect(try growing(from: 16, areIdle: false) != [])
    }
}
