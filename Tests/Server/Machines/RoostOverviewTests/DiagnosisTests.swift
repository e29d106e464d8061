import RoostCore
import RoostOverview
import Testing

@Suite struct DiagnosisTests {
    struct Trouble: CustomStringConvertible, Sendable {
        let severity: Severity
        /// Parts of the first sentence, with `…` between them.
        let description: String
        let make: @Sendable (inout Scene) -> Void

        init(_ severity: Severity, _ words: String, _ make: @escaping @Sendable (inout Scene) -> Void) {
            (self.severity, description, self.make) = (severity, words, make)
        }
    }

    static let troubles: [Trouble] = [
        Trouble(.warning, "Since 02:14 UTC, n3 is not running…60 % of users…on n3, run `sudo systemctl start roost`") {
            $0.lose(.refused, 2)
        },
        Trouble(.critical, "n2 and n3 are not running, so 30 % of users (about 15,000) cannot log in…start roost`") {
            $0.lose(.refused, 1, 2)
        },
        Trouble(.critical, "are not running, so all users (about 50,000) cannot log in") {
            $0.lose(.refused, 2, 3, 4)
            for node in 0...1 { $0.nodes[node].state = "cutOff" }
        },
        Trouble(.warning, "the time on n1…is 730 days later than expected…only in 24 hours…`timedatectl`") {
            for node in 0..<5 {
                $0.parts[node].figures.clockJump = .init(
                    aheadMs: 730 * 86_400_000, waitLeftMs: 86_400_000, wasSeen: true)
            }
        },
        Trouble(.notice, "the time on n1…is 3 days later than expected") {
            for node in 0..<5 { $0.parts[node].figures.clockJump = .init(aheadMs: 3 * 86_400_000, waitLeftMs: 1000) }
        },
        Trouble(.warning, "the time on n3 is 3 days later than expected") {
            $0.parts[2].figures.clockJump = .init(aheadMs: 3 * 86_400_000, waitLeftMs: 1000)
            ($0.parts[1].figures.clockMs, $0.parts[2].figures.clockMs) = (Scene.start, Scene.start + .days(3))
        },
        Trouble(.warning, "n3 cannot read a part of its data (open x: Permission denied)…`journalctl") {
            $0.parts[2].figures.readFailure = "open x: Permission denied"
        },
        Trouble(.critical, "n3 cannot keep a damaged file (why), so it stores nothing…`sudo dmesg`") {
            ($0.parts[2].figures.lossFailure, $0.parts[2].figures.diskWaitMs) = (
                "cannot keep a damaged file (why)", 6000
            )
        },
        Trouble(.notice, "the time on n3 is 21 days later than expected") {
            $0.parts[2].figures.clockJump = .init(aheadMs: 21 * 86_400_000, waitLeftMs: 86_400_000, wasSeen: true)
        },
        Trouble(.warning, "n3 has 2 damaged or missing files…`sudo dmesg`") { $0.parts[2].figures.filesInRepair = 2 },
        Trouble(.warning, "n3 hangs…`sudo systemctl restart roost`") { $0.lose(.hanging, 2) },
        Trouble(.warning, "n1 cannot reach n3 (a network partition, or a host is down)…`ping 10.0.0.3`") {
            $0.lose(.noRoute, 2)
        },
        Trouble(.critical, "partition…all users (about 50,000)…through n1") { $0.lose(.noRoute, 1, 2, 3, 4) },
        Trouble(.warning, "a network partition separates n1 from n3…`ping 10.0.0.3`") {
            $0.lose(.refused, 2)
            $0.parts[1].figures.unreached = []
        },
        Trouble(.warning, "a network partition separates n2 from n4") { $0.parts[1].figures.unreached = ["n4"] },
        Trouble(.critical, "n1 reaches n2, n3, n4 and n5, but gets no answer…connect to 10.0.0.1:7401") {
            $0.nodes[0].state = "cutOff"
            for place in 1...4 { ($0.nodes[place].answers, $0.nodes[place].state) = (false, "unreachable") }
        },
        Trouble(.critical, "the region asia is cut off (the hosts of asia do not answer)…in asia run `roost status`") {
            $0.loseRegion("noRoute", on: 0...4)
        },
        Trouble(.critical, "another generation of this cluster runs at b:1…choose the side that stays") {
            $0.parts[1].figures.otherGenerations = [OtherGeneration(address: "b:1", isNewer: nil)]
            $0.lose(.refused, 2, 3, 4)
        },
        Trouble(.warning, "n2 has no link to the region asia (the cluster keys…`roost key show FILE`") {
            $0.loseRegion("wrongKey", on: 1...1)
        },
        Trouble(.warning, "the disk of n2 is full…everybody is served…`df -h '/srv/my data'`") {
            $0.nodes[1].diskFull = true
        },
        Trouble(.critical, "the disk of n2 is full, so 30 % of users…cannot get new messages") {
            $0.nodes[1].diskFull = true
            $0.lose(.stopped, 2)
        },
        Trouble(.critical, "the disk of n2 is filling up…in about 3 hours") {
            $0.parts[1].figures.logDisk?.hoursLeft = 3
        },
        Trouble(.warning, "the disk of n2 is slow…`iostat -x 1`") {
            $0.parts[1].activity.sync = Scene.samples(upTo: 1)
        },
        Trouble(.critical, "the disk of n2 is slow…senders wait 5 seconds") {
            $0.parts[1].activity.sync = Scene.samples(upTo: 1)
            $0.parts[0].activity.sent = Scene.samples(upTo: 5)
        },
        Trouble(.critical, "the disk of n2 hangs…30 % of users") {
            for place in 1...2 { $0.parts[place].figures.diskWaitMs = 6000 }
        },
        Trouble(.warning, "the clock of n2 is 100 days ahead…`sudo timedatectl set-ntp true`") {
            $0.nodes[1].clockAheadMs = 8_640_000_000
            $0.parts[1].figures.certificates = [.init(port: "client", source: "files", daysLeft: -10)]
            $0.fail("s3")
        },
        Trouble(.warning, "The client certificate of n2 expires in 3 days…`sudo systemctl reload roost`") {
            $0.parts[1].figures.certificates = [.init(port: "client", source: "files", daysLeft: 3)]
        },
        Trouble(.critical, "expired 2 days ago, so no user can connect…`roost certificate renew`") {
            $0.parts[1].figures.certificates = [.init(port: "client", source: "acme", daysLeft: -2)]
        },
        Trouble(.ok, "All is well") {
            $0.parts[1].figures.certificates = [.init(port: "client", source: "acme", daysLeft: 3, lifetimeDays: 6)]
            $0.parts[1].activity.traffic.connections = 50
        },
        Trouble(.warning, "S3 fails on n2, so users cannot open…`journalctl") { $0.fail("s3") },
        Trouble(.warning, "push through apns fails on n2…not notified…`journalctl") { $0.fail("apns") },
        Trouble(.warning, "a reconnect storm opens 1,200 connections a second…`roost top`") {
            $0.parts[0].activity.traffic.connections = 1200
            $0.parts[0].activity.sent = Scene.samples(upTo: 5)
        },
        Trouble(.warning, "n3 is stopped") {
            $0.parts[0].activity.traffic.connections = 1200
            $0.lose(.stopped, 2)
        },
        Trouble(.warning, "the memory of n2 is nearly full, so nobody can sign up") { $0.nodes[1].memoryFull = true },
        Trouble(.notice, "There is no backup yet…`roost backup DIR`") { $0.parts[0].backup = nil },
        Trouble(.warning, #"For 3 days, no backup has succeeded…`roost backup '/it'\''s'`"#) {
            $0.parts[0].backup = LastBackup(atMs: Scene.start - .days(3))
            $0.parts[0].backup?.target = "/it's"
        },
        Trouble(.warning, "the last 2 backups have failed (no space)…`roost backup /mnt`") {
            $0.backUp({ $0.failure = "no space" }, { $0.failure = "no space" })
        },
        Trouble(.warning, "the last backup lacks 1 file…`roost losses`") { $0.backUp({ $0.lacks = "1 file" }) },
        Trouble(.warning, "a warning (x is damaged.)") { $0.backUp({ $0.warnings = ["x is damaged."] }) },
        Trouble(.warning, "/mnt has lost its earlier backups") {
            $0.backUp({ $0.number = 9 }, { $0.failure = "no space" }, { $0.number = 1 })
        },
        Trouble(.warning, "/mnt is now on the node's own disk…`findmnt --target /mnt`") {
            $0.backUp({ $0.isOnNodeDisk = false }, { $0.isOnNodeDisk = true }, { $0.isOnNodeDisk = true })
        },
        Trouble(.notice, "n2 is drained…`roost node undrain n2`") { $0.parts[1].figures.isDrained = true },
        Trouble(.critical, "no node takes clients") { for place in 0..<5 { $0.parts[place].figures.isDrained = true } },
        Trouble(.critical, "a restore is under way…roost reopen…roost region link…`roost restore DIR`") {
            $0.restoringSince = Scene.start
        },
    ]

    @Test(arguments: troubles)
    func `the first sentence names the cause and the command, until the trouble ends`(trouble: Trouble) {
        var (scene, healed) = (Scene(), Scene())
        trouble.make(&scene)
        scene.survey()
        let view: Overview = scene.survey(after: 120)
        #expect(view.severity == trouble.severity)
        for words in trouble.description.split(separator: "…") { #expect(view.headline.contains(words)) }
        healed.machine = scene.machine
        #expect(healed.survey(after: 125).headline == "All is well: 5 nodes, 50,000 accounts, 5,000 connections.")
    }

    @Test func `a restored cluster does not vouch for the disk of its backup`() {
        var scene = Scene()
        scene.parts[0].backup = LastBackup(atMs: Scene.start)
        #expect(scene.survey().headline.hasSuffix("Not checked yet: where the last backup is."))
    }

    @Test func `a later backup ends the trouble of a run, also one of an earlier release`() {
        var scene = Scene()
        scene.backUp({ $0.failure = "no space" }, { $0.isOnNodeDisk = true })
        #expect(scene.survey().problems.map { "\($0.kind) \($0.severity)" } == ["backupOnNodeDisk notice"])
        scene.backUp({ $0.failure = "no space" })
        scene.parts[1].backup = LastBackup(atMs: Scene.start + .seconds(1))
        #expect(scene.survey(after: 2).problems.isEmpty)
    }

    @Test func `nothing says that everybody is served while a log is in repair`() {
        var scene = Scene()
        scene.lose(.refused, 2)
        #expect(scene.survey().problems.contains { $0.sentence.contains("everybody is served") })
        scene.nodes[0].slotsQuarantined = 1
        #expect(!scene.survey(after: 120).problems.contains { $0.sentence.contains("everybody is served") })
    }

    @Test func `a late answer is no warning until it lasts`() {
        var scene = Scene()
        (scene.nodes[1].answers, scene.nodes[1].state) = (false, "unreachable")
        #expect(scene.survey().severity == .notice)
        let view: Overview = scene.survey(after: 10)
        #expect(view.severity == .warning && view.slots.missingCopies == 0 && view.nodes[0].name == "n2")
    }

    @Test func `a node that gets no answers names that as the cause of a failed request`() {
        var scene = Scene()
        scene.nodes[0].state = "cutOff"
        (scene.nodes[1].answers, scene.nodes[1].state) = (false, "unreachable")
        #expect(scene.survey().obstacles.first?.hasPrefix("n1 reaches n2, but gets no answer") == true)
        #expect(scene.survey().problems.map(\.kind) == ["oneWayLinks", "slowNode"])
    }

    @Test func `a death that another node has not noticed yet is no partition`() {
        var scene = Scene()
        scene.lose(.refused, 2)
        scene.parts[1].figures.unreached = []
        #expect(scene.survey().problems.map(\.kind) == ["nodeAway"])
    }
}

extension Scene {
    /// Notes one run for each edit.
    fileprivate mutating func backUp(_ edits: (inout BackupRunReport) -> Void...) {
        for (number, edit) in edits.enumerated() {
            var report = BackupRunReport(id: "\(number)", target: "/mnt")
            edit(&report)
            parts[0].backupRun = BackupRunNote(report, at: Scene.start, after: parts[0].backupRun, last: nil)
        }
    }
}
