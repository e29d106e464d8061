import RoostCore

/// A busy group of 1,000: ten members write 20 messages each within a fifth of a second. The count ends with their
/// deletion, before the owners log which receipts are known.
enum CountedGroup {
    private static let size: Int = 1000

    static func run(nodes: Int) throws -> (work: [Work], messages: Int) {
        let crowd: Crowd = try Crowd(ring: ConnectedNodes.ring(nodes: nodes), people: size)
        try crowd.createGroups(of: size)
        crowd.people.forEach(crowd.connect)
        crowd.pass(seconds: 10)
        return crowd.count {
            for tick in 0..<200 {
                crowd.plan(inTicks: tick) {
                    crowd.write(crowd.people[tick % 10], to: Crowd.group(of: size, with: 0), readers: size)
                }
            }
            crowd.pass(seconds: 15)
        }
    }
}
