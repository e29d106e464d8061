import RoostAdmin
import RoostCore
import Testing

@Suite struct DashboardLoginsTests {
    private let start = WallTime(unchecked: 1_000_000)

    private func offer(_ hash: String, to logins: inout DashboardLogins) {
        let link = DashboardLogins.Grant(hash: hash, name: "anna", readOnly: false, expiresAtMs: start + .seconds(10))
        logins.offer(link, stay: .seconds(100))
    }

    @Test func `a link and a login each end at their own time`() {
        var logins = DashboardLogins()
        offer("link", to: &logins)
        #expect(logins.session("link", now: start) == nil)
        let late = logins.redeem(link: "link", for: "late", now: start + .seconds(10))
        let timely = logins.redeem(link: "link", for: "timely", now: start + .seconds(9))
        #expect(late == nil && timely?.name == "anna")
        #expect(logins.session("timely", now: start + .seconds(108)) == timely)
        #expect(logins.session("timely", now: start + .seconds(109)) == nil)
    }

    @Test func `the oldest login makes room for a new one`() {
        var logins = DashboardLogins()
        for number in 0...DashboardLogins.countMax {
            offer("link", to: &logins)
            _ = logins.redeem(link: "link", for: "\(number)", now: start)
        }
        #expect(logins.sessions.count == DashboardLogins.countMax)
        #expect(logins.sessions.first?.hash == "1")
    }
}
