import Foundation
import RoostCore

/// Flips bytes in sealed segments while their node is down. The node must restore the data from the other owners, and
/// no reader may get a wrong body.
///
/// If all queues are empty there is nothing to damage, so some readers stay away until a segment is sealed.
struct CorruptSegments: Nemesis {
    private var victim: ClusterNode?
    private var held: [Int] = []

    let name = "damaged segments"

    private static let bodyBytes = 8192
    private static let backlogSecondsMax = 30.0
    private static let flipsPerSegment = 4
    // Tests of the log cover damaged file and block headers; this nemesis damages messages.
    private static let firstOffset = 4096

    mutating func inject(_ context: NemesisContext) async throws -> String {
        let node = context.randomNode()
        victim = node
        held = context.users.indices.filter { $0 % 4 == 0 }
        try await context.workload.hold(held)
        try await context.workload.setBytes(CorruptSegments.bodyBytes)
        let end = ContinuousClock.now + .seconds(CorruptSegments.backlogSecondsMax)
        while try sealed(node).isEmpty, ContinuousClock.now < end { try await context.stopRequest.sleep(seconds: 0.1) }
        try await context.workload.setBytes(nil)
        try await node.kill()
        let segments = try sealed(node).suffix(2)
        for segment in segments { try flip(segment, context) }
        return "\(segments.count) of \(node.name)"
    }

    mutating func heal(_ context: NemesisContext) async throws {
        guard let victim else { return }
        try await victim.launch()
        try await victim.ready()
        try await context.workload.release(held)
    }

    private func sealed(_ node: ClusterNode) throws -> [URL] {
        let files = try FileManager.default.contentsOfDirectory(at: node.logDirectory, includingPropertiesForKeys: nil)
        return files.filter { $0.pathExtension == "segment" }.sorted { $0.path < $1.path }.dropLast()
    }

    private func flip(_ segment: URL, _ context: NemesisContext) throws {
        let file = try FileHandle(forUpdating: segment)
        let end = Int(try file.seekToEnd())
        guard end > CorruptSegments.firstOffset else { return try file.close() }
        for _ in 0..<CorruptSegments.flipsPerSegment {
            let offset = UInt64(
                CorruptSegments.firstOffset + context.random.below(end - CorruptSegments.firstOffset))
            try file.seek(toOffset: offset)
            guard let byte = try file.read(upToCount: 1)?.first else { continue }
            try file.seek(toOffset: offset)
            try file.write(contentsOf: Data([byte ^ 0x10]))
        }
        try file.close()
    }
}
