import NIOCore
import RoostAPI
import RoostCore
import RoostOverview
import RoostRing

/// What some slots of a closing region had when a pass came to them.
package struct ClosingPage: Codable, Sendable {
    package struct Question: Codable, Sendable {
        /// The id of the other region of the two.
        let partner: String
        package let cursor: Int
        let moves: Bool

        /// Until when the answering node begins moves. It leaves the rest to the next pass, to answer in time.
        package func end(after time: Duration) -> ContinuousClock.Instant { .now + (moves ? time : .zero) }

        package func partner(in calls: RegionCalls) throws(Denial) -> Region {
            guard let region = calls.others.first(where: { "\($0.id)" == partner }) else {
                throw .retry("the regions have changed: see roost region list")
            }
            return region
        }
    }

    /// For the closing region, which sends its registers.
    static let registers = Topic<Question, ClosingPage>("closing-registers", .json, .json, timeout: .seconds(600))
    /// For the other one, which fetches the files.
    package static let files = Topic<Question, ClosingPage>("closing-files", .json, .json, timeout: .seconds(1800))
    /// For all that stay, which count their moves into the closing region.
    static let arrivals = Topic<Question, ClosingPage>("closing-arrivals", .json, .json, timeout: .seconds(600))

    let found: RegionStock
    let next: Int?

    package init(found: RegionStock, next: Int?) { (self.found, self.next) = (found, next) }
}

extension RegionStock {
    package var text: String {
        "\(Words.count(accounts, "account")), \(Words.count(groups, "group")), \(Words.count(files, "file")) and "
            + Words.count(records, "other record")
    }
}
