import Foundation
import RoostOperator
import Testing

@Suite struct PlanTests {
    @Test func `a plan shows the shares, what moves, and warnings`() throws {
        let json = #"""
            {"epoch":7,"shares":[{"node":"n1","before":1024,"after":768},{"node":"n2","before":1024,"after":768},
            {"node":"n3","before":1024,"after":768},{"node":"n4","before":0,"after":768}],
            "replicasToMove":768,"bytesToMove":1288490188,"mediaBytesToMove":5368709120,
            "warnings":["12 slots would have two owners in the same zone"]}
            """#
        let plan = try JSONDecoder().decode(RingPlan.self, from: Data(json.utf8))
        #expect(
            plan.lines(for: .add(["n4"])) == [
                "Add n4 (epoch 7):", "",
                "NODE  SLOTS NOW  THEN  CHANGE  SHARE NOW    THEN",
                "n1         1024   768    −256     33.3 %  25.0 %",
                "n2         1024   768    −256     33.3 %  25.0 %",
                "n3         1024   768    −256     33.3 %  25.0 %",
                "n4            0   768    +768      0.0 %  25.0 %", "",
                "768 copies of slots move, about 1.2 GiB. The cluster keeps serving.",
                "About 5.0 GiB of media follow later, at a lower rate.",
                "Warning: 12 slots would have two owners in the same zone",
            ])
    }

    @Test(
        arguments: [
            (.add(["n4"]), #"{"node":"n4","verb":"add"}"#),
            (.add(["n4", "n5"]), #"{"node":"n4,n5","verb":"add"}"#),
            (.remove("n4"), #"{"node":"n4","verb":"remove"}"#),
            (.replace("n1", with: "n4"), #"{"node":"n1","verb":"replace","with":"n4"}"#),
            (.forget("n4"), #"{"node":"n4","verb":"forget"}"#),
            (.acceptLoss(["n4", "n5"]), #"{"node":"n4,n5","verb":"accept-loss"}"#),
            (.pause, #"{"verb":"pause"}"#), (.resume, #"{"verb":"resume"}"#), (.abort, #"{"verb":"abort"}"#),
            (.limit(1 << 20), #"{"bytesPerSecond":1048576,"verb":"limit"}"#),
        ] as [(RingVerb, String)])
    func `the JSON of each change`(verb: RingVerb, json: String) throws {
        #expect(try JSONLine.text("x", RingChangeRequest(verb)) == #"{"x":\#(json)}"#)
    }

    @Test func `one added node is named in the singular, several in the plural`() {
        #expect(RingVerb.add(["n4"]).end(suffix: "") == "n4 is a member and has its share.")
        #expect(RingVerb.add(["n4", "n5"]).end(suffix: "") == "n4 and n5 are members and have their shares.")
    }

    @Test func `a joining node that the cluster does not know`() {
        let nodes = [Samples.node("n1"), Samples.node("n2", "unreachable"), Samples.node("n5", "waiting")]
        #expect(
            JoiningNode.missing("n4", among: nodes) == """
                The cluster does not know a node called n4. Waiting now: n5.
                Start it with nodes of this cluster as its seeds: roost node --name n4 --seeds n1:7401 …
                """)
    }

    @Test(
        arguments: [
            (.remove("n2"), "NODE_DEAD", "Start it again. If its disk is gone for good: roost forget n2 --node X"),
            (.add(["n4"]), "NODE_DEAD", "Start it, then run this command again."),
            (.forget("n2"), "NODE_ALIVE", "To move its data away and remove it: roost remove n2 --node X"),
            (
                .acceptLoss(["n2"]), "NOTHING_LOST",
                "Every slot still has a majority. To remove the node without loss: roost forget n2 --node X"
            ),
            (
                .remove("n2"), "ALREADY_LEAVING",
                "To see the progress: roost rebalance --node X. To keep the node: roost add n2 --node X"
            ),
        ] as [(RingVerb, String, String)])
    func `a refusal names the next command`(verb: RingVerb, code: String, advice: String) {
        let refusal = verb.refusal(code: code, text: "the node's words", suffix: " --node X")
        #expect(refusal == "the node's words.\n\(advice)")
    }

    @Test func `an unknown refusal shows the node's text`() {
        #expect(RingVerb.pause.refusal(code: "NEW_IN_LATER_VERSIONS", text: "no.", suffix: "") == "no.")
    }
}
