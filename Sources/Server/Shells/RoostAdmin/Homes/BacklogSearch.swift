import NIOCore
import RoostAPI
import RoostCore
import RoostRing

/// Keeps a name taken while a group's backlog has messages for it, which its next holder would get.
///
/// The account may have left such a group long ago, so all groups are read. The debts are not dropped, because a
/// sequencer that has read them would still deliver.
struct BacklogSearch: Sendable {
    private struct Question: Codable, Sendable {
        let user: String
        let cursor: Int
    }

    private struct Page: Codable, Sendable {
        let groups: [String]
        let next: Int?
    }

    private static let topic = Topic<Question, Page>("backlogs", .json, .json, timeout: .seconds(120))

    let control: any NodeControl

    func answer(with accounts: LostAccounts) {
        control.regionCalls.answer(Self.topic) { question in
            guard let name = UserName(question.user) else { throw Denial.unknownUser }
            let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: question.cursor)
            let groups: [Address] = try await control.registers.groups(among: wholes, withBacklogFor: name)
            return Page(groups: groups.map(\.text), next: next)
        }
    }

    func requireNone(for name: UserName) async throws {
        let calls: RegionCalls = control.regionCalls
        for region in try await control.ring().regions.active where try await calls.keepsBacklogs(region) {
            var next: Int? = 0
            while let cursor = next {
                let page: Page = try await calls.ask(region, Self.topic, Question(user: name.text, cursor: cursor))
                if let group = page.groups.first {
                    throw Denial.retry("the group \(group) still has messages for \(name): try again in a minute")
                }
                next = page.next
            }
        }
    }
}
