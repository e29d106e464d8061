import OrderedCollections
import RoostCore

/// A node's memory of the others: the latest incarnation of each and its highest reported log position.
///
/// Each hello tells the recipient what this node remembers of it, before anything else is sent. If the memory is lost,
/// only this check becomes weaker.
public struct KnownIncarnations: Equatable, Sendable {
    private var incarnations: OrderedDictionary<NodeID, NodeIncarnation> = [:]

    /// Starts without any memory.
    public init() {}

    /// The remembered incarnation of a node; `nil` if there is none.
    public func incarnation(of node: NodeID) -> NodeIncarnation? { incarnations[node] }

    /// Notes a node's reported incarnation. Returns whether it is a new one.
    ///
    /// An incarnation that is behind the remembered one changes nothing. Neither does another process with the same
    /// boot counter: the first one reported is remembered.
    @discardableResult
    public mutating func record(_ incarnation: NodeIncarnation, of node: NodeID) -> Bool {
        guard let known = incarnations[node] else {
            guard incarnations.count < KnownIncarnations.countMax else { return false }
            incarnations[node] = incarnation
            return true
        }
        guard incarnation.boot > known.boot || incarnation.boot == known.boot && incarnation.process == known.process
        else { return false }
        incarnations[node] = NodeIncarnation(
            boot: incarnation.boot, process: incarnation.process, position: max(incarnation.position, known.position))
        return incarnation.boot > known.boot
    }

    /// Forgets all nodes except these.
    public mutating func keep(only nodes: [NodeID]) {
        let nodes = Set(nodes)
        incarnations.removeAll { !nodes.contains($0.key) }
    }

    /// Maximum number of remembered nodes: the members of the largest ring, and as many that wait or have left.
    static let countMax = 2 * Limits.membersMax

    private static let formatVersion: UInt8 = 1

    /// Encodes the memory.
    public func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(KnownIncarnations.formatVersion)
        writer.writeCount(incarnations.count)
        for (node, incarnation) in incarnations {
            writer.write(node)
            incarnation.write(to: &writer)
        }
        return writer.bytes
    }

    /// Decodes a memory.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        guard try reader.readByte() == KnownIncarnations.formatVersion else {
            throw .invalidValue(field: "memory version")
        }
        for _ in 0..<(try reader.readCount(limit: KnownIncarnations.countMax)) {
            let node = try reader.readUniqueID()
            incarnations[node] = try NodeIncarnation(from: &reader)
        }
        try reader.finish()
    }
}
