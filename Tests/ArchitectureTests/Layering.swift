/// One target of the package: its level and its allowed dependencies.
struct Layer: Sendable {
    let name: String
    /// A target may only depend on targets of lower levels.
    let level: Int
    /// Targets of this package, including the system libraries.
    let needs: Set<String>
    /// Products of other packages.
    var products: Set<String> = []
    /// Modules of the toolchain and the system.
    var system: Set<String> = []
    /// The directory of its files, if it is not `Sources/NAME`.
    var path: String?

    var directory: String { path ?? "Sources/\(name)" }
}

/// The layers of the package. `Package.swift` declares the same dependencies, and the imports must match them.
enum Layering {
    /// The highest level of pure code, which has value types only and no clock, randomness, input or output.
    static let pureLevelMax = 2

    static let layers: [Layer] = [
        Layer(name: "RoostCore", level: 0, needs: ["COpenSSL", "CCRC32C"]),

        Layer(name: "RoostRing", level: 1, needs: ["RoostCore"]),
        Layer(name: "RoostMembership", level: 1, needs: ["RoostCore"]),
        Layer(name: "RoostConsensus", level: 1, needs: ["RoostCore"]),
        Layer(name: "RoostMailbox", level: 1, needs: ["RoostCore"], products: ["DequeModule"]),
        Layer(name: "RoostLog", level: 1, needs: ["RoostCore", "CLZ4"]),
        Layer(name: "RoostSession", level: 1, needs: ["RoostCore"], products: ["OrderedCollections"]),
        Layer(name: "RoostFiles", level: 1, needs: ["RoostCore"]),

        Layer(
            name: "RoostControl", level: 2, needs: ["RoostCore", "RoostRing", "RoostMembership", "RoostConsensus"],
            products: ["OrderedCollections"]),
        Layer(name: "RoostRegisters", level: 2, needs: ["RoostCore", "RoostConsensus"]),
        Layer(
            name: "RoostNode", level: 2,
            needs: [
                "RoostCore", "RoostRing", "RoostConsensus", "RoostRegisters", "RoostMailbox", "RoostLog",
                "RoostSession",
            ],
            products: ["DequeModule", "HeapModule", "OrderedCollections"]),
        Layer(
            name: "RoostWire", level: 2,
            needs: [
                "RoostCore", "RoostSession", "RoostControl", "RoostNode", "RoostMembership", "RoostRing",
                "RoostConsensus",
            ],
            products: ["SwiftProtobuf"]),
        Layer(
            name: "RoostPush", level: 2, needs: ["RoostCore", "RoostMailbox"], products: ["DequeModule", "HeapModule"]),
        Layer(name: "RoostMedia", level: 2, needs: ["RoostCore", "RoostFiles"]),
        Layer(name: "RoostEncryption", level: 2, needs: ["RoostCore", "RoostFiles"], products: ["Crypto"]),
        Layer(name: "RoostDevice", level: 2, needs: ["RoostCore", "RoostSession", "RoostEncryption"]),

        Layer(
            name: "RoostTLS", level: 3, needs: ["RoostCore"], products: ["NIOCore", "NIOTLS", "NIOSSL"],
            system: platform),
        Layer(
            name: "RoostPushSender", level: 3, needs: ["RoostCore", "RoostPush", "RoostTLS", "COpenSSL"],
            products: ["NIOCore", "NIOPosix", "NIOHTTP1", "NIOHTTP2", "Crypto"], system: platform),
        Layer(
            name: "RoostStorage", level: 3,
            needs: ["RoostCore", "RoostLog", "RoostFiles", "RoostMedia", "COpenSSL"],
            products: ["NIOCore", "Logging"], system: platform),
        Layer(
            name: "RoostTransport", level: 3,
            needs: [
                "RoostCore", "RoostRing", "RoostFiles", "RoostMedia", "RoostControl", "RoostRegisters", "RoostNode",
                "RoostWire", "CWebFiles", "COpenSSL", "CZlib", "RoostPush",
            ],
            products: [
                "NIOCore", "NIOPosix", "NIOHTTP1", "NIOWebSocket", "Logging", "Hummingbird", "HummingbirdCore",
                "HTTPTypes", "NIOHTTPTypes", "NIOHTTPTypesHTTP1", "NIOEmbedded", "NIOTLS", "NIOSSL",
            ],
            system: platform),
        Layer(
            name: "RoostConnection", level: 3,
            needs: ["RoostCore", "RoostFiles", "RoostSession", "RoostWire", "RoostTLS"],
            products: ["NIOCore", "NIOPosix", "NIOHTTP1", "NIOWebSocket", "NIOSSL"], system: platform),
        Layer(
            name: "RoostS3", level: 3, needs: ["RoostCore", "RoostTLS"],
            products: ["NIOCore", "NIOPosix", "NIOHTTP1", "NIOSSL", "AsyncHTTPClient"], system: platform),
        Layer(
            name: "RoostSimulator", level: 3,
            needs: [
                "RoostCore", "RoostRing", "RoostMembership", "RoostMailbox", "RoostConsensus", "RoostLog",
                "RoostSession", "RoostControl", "RoostRegisters", "RoostNode", "RoostWire",
            ]),

        Layer(
            name: "RoostServer", level: 4,
            needs: [
                "RoostCore", "RoostRing", "RoostMembership", "RoostMailbox", "RoostLog", "RoostSession", "RoostControl",
                "RoostRegisters", "RoostNode", "RoostWire", "RoostStorage", "RoostTransport", "RoostConsensus",
                "RoostFiles", "RoostMedia", "RoostS3", "COpenSSL", "RoostPush", "RoostPushSender",
            ],
            products: [
                "NIOCore", "NIOPosix", "Logging", "Metrics", "ServiceLifecycle", "UnixSignals", "Configuration",
                "Hummingbird", "HummingbirdCore",
            ],
            system: platform),

        Layer(
            name: "RoostClient", level: 4,
            needs: [
                "RoostCore", "RoostFiles", "RoostSession", "RoostWire", "RoostEncryption", "RoostDevice",
                "RoostConnection",
            ],
            products: ["GRDB", "NIOCore", "NIOPosix", "NIOHTTP1"],
            system: ["Foundation", "Synchronization", "Dispatch"]),

        Layer(
            name: "RoostDeviceSimulator", level: 4,
            needs: [
                "RoostCore", "RoostConsensus", "RoostSession", "RoostRegisters", "RoostNode", "RoostEncryption",
                "RoostDevice", "RoostSimulator",
            ]),
        Layer(name: "RoostOperator", level: 4, needs: [], system: platform),

        Layer(
            name: "roost", level: 5,
            needs: [
                "RoostCore", "RoostFiles", "RoostLog", "RoostNode", "RoostStorage", "RoostClient",
                "RoostConnection", "RoostServer", "RoostOperator",
            ],
            products: ["ArgumentParser", "NIOCore", "NIOPosix", "NIOHTTP1"], system: platform),
        Layer(
            name: "roost-sim", level: 5, needs: ["RoostCore", "RoostSimulator", "RoostDeviceSimulator"],
            products: ["ArgumentParser"],
            system: platform),
        Layer(
            name: "roost-bench", level: 5,
            needs: [
                "RoostCore", "RoostConnection", "RoostSession", "RoostWire", "RoostHostile", "RoostClient",
                "RoostEncryption", "RoostDevice",
            ],
            products: [
                "ArgumentParser", "Histogram", "NIOCore", "NIOPosix", "NIOHTTP1", "NIOWebSocket",
            ],
            system: platform, path: "bench/Sources"),
        Layer(
            name: "roost-counts", level: 5,
            needs: [
                "RoostCore", "RoostRing", "RoostConsensus", "RoostLog", "RoostSession", "RoostNode", "RoostWire",
            ],
            products: ["ArgumentParser"], system: platform, path: "bench/Counts"),
        Layer(
            name: "RoostFuzzing", level: 4,
            needs: [
                "RoostCore", "RoostRing", "RoostMembership", "RoostConsensus", "RoostLog", "RoostSession",
                "RoostControl", "RoostRegisters", "RoostNode", "RoostWire", "RoostFiles", "RoostMedia",
                "RoostSimulator",
            ]),
        Layer(name: "roost-fuzz", level: 5, needs: ["RoostCore", "RoostFuzzing"], system: platform),
        Layer(
            name: "RoostHostile", level: 3, needs: ["RoostCore"], products: ["NIOCore", "NIOPosix"], system: platform),
        Layer(
            name: "RoostNemesis", level: 4,
            needs: ["RoostCore", "RoostFiles", "RoostConnection", "RoostSession", "RoostWire", "RoostHostile"],
            products: ["Histogram", "NIOCore", "NIOPosix", "NIOHTTP1"], system: platform),
        Layer(
            name: "roost-nemesis", level: 5, needs: ["RoostNemesis"], products: ["ArgumentParser"], system: platform),
    ]

    /// Dependencies within one level, with their reasons.
    static let sameLevel: [String: String] = [
        "RoostConnection needs RoostTLS": "all outgoing connections check certificates in the same way",
        "RoostS3 needs RoostTLS": "all outgoing connections check certificates in the same way",
        "RoostPushSender needs RoostTLS": "all outgoing connections check certificates in the same way",
        "RoostWire needs RoostNode": "RoostNode declares the messages between nodes, RoostWire encodes them",
        "RoostWire needs RoostControl": "RoostControl declares hellos and votes, RoostWire encodes them",
        "RoostNode needs RoostRegisters": "RoostRegisters says what a change does, RoostNode has the owners decide it",
        "RoostDevice needs RoostEncryption": "RoostDevice joins the encryption to the session with a node",
    ]

    /// Targets without a test target of the same name, with their reasons.
    static let untested: [String: String] = [
        "RoostTLS": "it needs servers with certificates: Tests/security and Tests/push have them",
        "roost": "a thin command: RoostConnectionTests and ClusterTests cover the code behind it",
        "roost-sim": "a thin command over RoostSimulator",
        "roost-bench": "a benchmark tool: Tests/run runs it briefly",
        "roost-counts": "a benchmark tool: Tests/run compares its counts",
        "RoostHostile": "hostile clients: ClusterTests run them against real nodes",
        "roost-nemesis": "a thin command over RoostNemesis",
        "roost-fuzz": "a thin command over RoostFuzzing",
    ]

    /// Modules that only one folder of a pure target may import, with their reasons.
    static let exceptions: [(folder: String, module: String, reason: String)] = [
        ("Sources/Protocol/RoostFrameCodec/", "Foundation", "SwiftProtobuf's byte fields are `Data`"),
        ("Sources/Protocol/RoostFrameCodec/", "FoundationEssentials", "SwiftProtobuf's byte fields are `Data`"),
        ("Sources/Client/RoostEncryption/Content/", "Foundation", "it reads and writes JSON"),
    ]

    /// The modules of a product, if they are not just the one of the same name.
    static let modules: [String: Set<String>] = [
        "NIOCore": ["NIOCore", "NIOConcurrencyHelpers"],
        // Their own interfaces contain types of these modules.
        "Configuration": ["Configuration", "SystemPackage"],
        "Hummingbird": ["Hummingbird", "HTTPTypes"],
        "Metrics": ["Metrics", "CoreMetrics"],
    ]

    private static let platform: Set<String> = [
        "Foundation", "FoundationEssentials", "Glibc", "Musl", "Synchronization", "Dispatch",
    ]

    static func layer(_ name: String) -> Layer? {
        layers.first { $0.name == name }
    }

    /// The modules that a file of this layer may import.
    static func allowed(_ layer: Layer, path: String) -> Set<String> {
        let ofProducts = layer.products.flatMap { modules[$0] ?? [$0] }
        let ofExceptions = exceptions.filter { path.hasPrefix($0.folder) }.map(\.module)
        return layer.needs.union(ofProducts).union(layer.system).union(ofExceptions)
    }
}
