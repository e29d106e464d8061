import RoostOverview
import Testing

@Suite struct StopRulesTests {
    var scene = Scene()

    /// The reasons of those that must not stop.
    mutating func refusals() -> [String: String] {
        let refused = scene.survey().nodes.filter { !$0.safeToStop }
        return Dictionary(uniqueKeysWithValues: refused.map { ($0.name, $0.stopReason) })
    }

    mutating func expectRefusal(of names: String..., with words: String) {
        let reasons = refusals()
        #expect(reasons.keys.sorted() == names)
        #expect(reasons.values.allSatisfy { $0.contains(words) }, "\(reasons)")
    }

    @Test mutating func `the last member that takes clients stays`() {
        for place in 1...3 { scene.parts[place].figures.isDrained = true }
        #expect(refusals().isEmpty)
        scene.lose(.stopped, 4)
        expectRefusal(of: "n1", with: "roost node undrain n2")
    }

    @Test mutating func `only the member in repair may stop`() {
        scene.nodes[2].slotsQuarantined = 1
        expectRefusal(of: "n1", "n2", "n4", "n5", with: "n3 repairs")
    }

    @Test mutating func `a node counts until the asker's ring knows of its removal, and one that waits does not`() {
        (scene.nodes[2].slotsQuarantined, scene.nodes[2].standing) = (1, "removed")
        (scene.nodes[3].standing, scene.nodes[4].standing) = ("removed", nil)
        expectRefusal(of: "n1", "n2", "n4", with: "n3 repairs")
    }

    @Test mutating func `only the ends of a broken link may stop`() {
        scene.parts[1].figures.unreached = ["n4"]
        expectRefusal(of: "n1", "n3", "n5", with: "n2 cannot reach n4")
    }

    @Test mutating func `only the member without figures may stop`() {
        scene.lacking = [scene.nodes[1].id]
        expectRefusal(of: "n1", "n3", "n4", "n5", with: "n2 has not said")
    }

    @Test mutating func `a node that is cut off adds that to the refusal of the ring`() {
        scene.nodes[0].state = "cutOff"
        (scene.nodes[1].safeToStop, scene.nodes[1].stopReason) = (false, "no majority")
        expectRefusal(of: "n2", with: "no majority. The node that answers is cut off")
    }
}
