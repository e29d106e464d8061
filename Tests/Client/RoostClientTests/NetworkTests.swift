import RoostClient
import RoostConnection
import Testing

@Suite struct NetworkTests {
    @Test func `a client tries all nodes before it tries one again, in an order of its own`() {
        func attempts() -> [Int] {
            var network = Network(given: (1...16).map { NodeAddress(host: "node", port: $0) })
            return (1...32).map { _ in
                network.chooseAnotherNode()
                return network.nodes[0].port
            }
        }
        let ports = attempts()
        #expect(Set(ports.prefix(15)) == Set(2...16) && ports.prefix(16) == ports.suffix(16))
        #expect(attempts() != ports)
    }
}
