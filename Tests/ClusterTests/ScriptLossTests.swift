import Foundation
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// What scripts learn of messages that were sent and have not arrived.
    @Suite(.serialized) struct ScriptLosses {
        @Test func `a later command warns once of an expired message, and its reader gets an event`() async throws {
            try await Scripts.run { scripts in
                try await scripts.register("carol")
                try await scripts.shell("echo /disappear 2s | \"$ROOST\" chat robot --to bob")
                var printed = try await scripts.send("bob zeppelin")
                let warning = "has not reached bob: it expired before bob got it"
                try await wait(for: "the warning") {
                    printed += try await scripts.send("carol next")
                    return printed.contains(warning)
                }
                printed += try await scripts.send("carol next")
                #expect(printed.ranges(of: "has not reached").count == 1, "\(printed)")
                try await scripts.shell("echo /disappear off | \"$ROOST\" chat robot --to bob")
                try await scripts.send("bob last")
                // The two changes of the lifetime are messages too. The line for the loss is none.
                let heard = try await scripts.shell("\"$ROOST\" listen --json --count 3", as: "bob")
                let lines = try Scripts.Line.all(in: heard)
                #expect(lines.filter { $0.event == "missed" }.map(\.missed) == [1], "\(heard)")
                #expect(lines.last?.text == "last", "\(heard)")
            }
        }

        @Test func `beside a listener, a new identity gets the next message, and the earlier one is reported`()
            async throws
        {
            try await Scripts.run { scripts in
                let robot = try await ChatProcess(["listen", "--json"], on: "robot", of: scripts.cluster)
                try await robot.prints("connected to")
                try await scripts.send("bob before")
                try await scripts.shell(
                    #"printf '/new-identity\n%s\n' "$ROOST_PASSWORD" | "$ROOST" chat bob --node "#
                        + scripts.cluster.urls, as: "new")
                try await scripts.send("bob after")
                let bob = try await ChatProcess(["listen"], on: "new", of: scripts.cluster)
                try await bob.prints("robot> after")
                // Failures and messages are printed independently, in either order.
                try await wait(for: "both events") { try Scripts.Line.all(in: robot.process.printed()).count >= 2 }
                let lines = try Scripts.Line.all(in: robot.process.printed()).sorted { $0.event < $1.event }
                #expect(lines.map(\.event) == ["newIdentity", "notDelivered"])
                #expect(lines.last?.text == "before" && lines.last?.loss == "newIdentity")
            }
        }
    }
}
