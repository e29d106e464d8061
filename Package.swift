// swift-tools-version: 6.2

import PackageDescription

/// Settings for all of our targets: warnings are errors, and existential types need `any`.
let strict: [SwiftSetting] = [
    .treatAllWarnings(as: .error),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
]

/// Set by `Tests/fuzz`: instruments our targets for coverage-guided fuzzing.
let fuzzerRuntime = Context.environment["ROOST_FUZZER_RUNTIME"]
let instrumented: [SwiftSetting] =
    fuzzerRuntime == nil ? strict : strict + [.unsafeFlags(["-sanitize=fuzzer"]), .define("ROOST_FUZZER")]

/// A target of the package. Its dependencies are the layering: `Tests/ArchitectureTests` holds the same
/// table and reads the imports, because SwiftPM itself allows undeclared imports within a package.
func layer(_ name: String, _ dependencies: [Target.Dependency] = [], exclude: [String] = []) -> Target {
    .target(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: instrumented)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
    .testTarget(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: strict)
}

let nioCore: Target.Dependency = .product(name: "NIOCore", package: "swift-nio")
let nioPosix: Target.Dependency = .product(name: "NIOPosix", package: "swift-nio")
let nioEmbedded: Target.Dependency = .product(name: "NIOEmbedded", package: "swift-nio")
let nioHTTP1: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let nioHTTP2: Target.Dependency = .product(name: "NIOHTTP2", package: "swift-nio-http2")
let nioWebSocket: Target.Dependency = .product(name: "NIOWebSocket", package: "swift-nio")
let nioTLS: Target.Dependency = .product(name: "NIOTLS", package: "swift-nio")
let nioSSL: Target.Dependency = .product(name: "NIOSSL", package: "swift-nio-ssl")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
// Not the umbrella product "Collections": it builds four more modules.
let deques: Target.Dependency = .product(name: "DequeModule", package: "swift-collections")
let heaps: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")
let orderedCollections: Target.Dependency = .product(name: "OrderedCollections", package: "swift-collections")
let protobuf: Target.Dependency = .product(name: "SwiftProtobuf", package: "swift-protobuf")
let metrics: Target.Dependency = .product(name: "Metrics", package: "swift-metrics")
let lifecycle: Target.Dependency = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let lifecycleSignals: Target.Dependency = .product(name: "UnixSignals", package: "swift-service-lifecycle")
let arguments: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let configuration: Target.Dependency = .product(name: "Configuration", package: "swift-configuration")
let hummingbird: Target.Dependency = .product(name: "Hummingbird", package: "hummingbird")
let hummingbirdCore: Target.Dependency = .product(name: "HummingbirdCore", package: "hummingbird")
let httpTypes: Target.Dependency = .product(name: "HTTPTypes", package: "swift-http-types")
let nioHTTPTypes: Target.Dependency = .product(name: "NIOHTTPTypes", package: "swift-nio-extras")
let nioHTTPTypesHTTP1: Target.Dependency = .product(name: "NIOHTTPTypesHTTP1", package: "swift-nio-extras")
let crypto: Target.Dependency = .product(name: "Crypto", package: "swift-crypto")
let grdb: Target.Dependency = .product(name: "GRDB", package: "GRDB.swift")
let httpClient: Target.Dependency = .product(name: "AsyncHTTPClient", package: "async-http-client")
let histogram: Target.Dependency = .product(name: "Histogram", package: "hdrhistogram-swift")

/// Links Swift's libraries into a program, so that it runs on hosts without Swift. SwiftPM's own option would compile
/// everything once more. Foundation does not declare its own dependencies, so they are listed here.
let standalone: LinkerSetting = .unsafeFlags(
    [
        "-static-stdlib", "-lFoundationInternationalization", "-lCoreFoundation", "-l_FoundationICU",
        "-l_FoundationCShims", "-l_FoundationCollections", "-lstdc++",
    ], .when(platforms: [.linux]))

let package = Package(
    name: "roost",
    // For RoostClient. CryptoKit has ML-KEM from these versions on.
    platforms: [.macOS(.v26), .iOS(.v26)],
    products: [
        .library(name: "RoostClient", targets: ["RoostClient"]),
        .executable(name: "roost", targets: ["roost"]),
        .executable(name: "roost-sim", targets: ["roost-sim"]),
        .executable(name: "roost-bench", targets: ["roost-bench"]),
        .executable(name: "roost-counts", targets: ["roost-counts"]),
        .executable(name: "roost-nemesis", targets: ["roost-nemesis"]),
        .executable(name: "roost-fuzz", targets: ["roost-fuzz"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
        .package(url: "https://github.com/apple/swift-nio-http2", from: "1.46.0"),
        .package(url: "https://github.com/apple/swift-nio-extras", from: "1.35.2"),
        .package(url: "https://github.com/apple/swift-http-types", from: "1.8.0"),
        .package(url: "https://github.com/apple/swift-protobuf", from: "1.39.0"),
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-configuration", from: "1.4.0"),
        .package(url: "https://github.com/apple/swift-crypto", from: "4.5.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-metrics", from: "2.13.0"),
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
        .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
        .package(url: "https://github.com/swift-server/async-http-client", from: "1.37.0"),
        .package(url: "https://github.com/groue/GRDB.swift", from: "7.10.0"),
        .package(url: "https://github.com/HdrHistogram/hdrhistogram-swift", from: "0.2.0"),
    ],
    targets: [
        // System libraries
        .systemLibrary(name: "CLZ4", pkgConfig: "liblz4", providers: [.apt(["liblz4-dev"])]),
        .systemLibrary(name: "COpenSSL", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
        .systemLibrary(name: "CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),

        .systemLibrary(name: "CCRC32C"),

        // The browser client's files as constants
        .target(name: "CWebFiles"),

        // L0: domain types and byte utilities
        layer("RoostCore", ["COpenSSL", "CCRC32C"]),

        // L1: value-type machines and formats
        layer("RoostRing", ["RoostCore"]),
        layer("RoostMembership", ["RoostCore"]),
        layer("RoostConsensus", ["RoostCore"]),
        layer("RoostMailbox", ["RoostCore", deques]),
        layer("RoostLog", ["RoostCore", "CLZ4"]),
        layer("RoostSession", ["RoostCore", orderedCollections]),
        layer("RoostFiles", ["RoostCore"]),

        // L2: composed machines and wire formats
        layer("RoostControl", ["RoostCore", "RoostRing", "RoostMembership", "RoostConsensus", orderedCollections]),
        layer("RoostRegisters", ["RoostCore", "RoostConsensus"]),
        layer(
            "RoostNode",
            [
                "RoostCore", "RoostRing", "RoostConsensus", "RoostRegisters", "RoostMailbox", "RoostLog",
                "RoostSession", deques, heaps, orderedCollections,
            ]),
        layer(
            "RoostWire",
            [
                "RoostCore", "RoostSession", "RoostControl", "RoostNode", "RoostMembership", "RoostRing",
                "RoostConsensus", protobuf,
            ],
            exclude: ["Client/generate", "Client/roost.proto"]),
        layer("RoostPush", ["RoostCore", "RoostMailbox", deques, heaps]),
        layer("RoostMedia", ["RoostCore", "RoostFiles"]),
        layer("RoostEncryption", ["RoostCore", "RoostFiles", crypto]),
        layer("RoostDevice", ["RoostCore", "RoostSession", "RoostEncryption"]),

        // L3: shells that do the input and output
        layer("RoostTLS", ["RoostCore", nioCore, nioTLS, nioSSL]),
        layer("RoostStorage", ["RoostCore", "RoostLog", "RoostFiles", "RoostMedia", "COpenSSL", nioCore, logging]),
        layer(
            "RoostTransport",
            [
                "RoostCore", "RoostRing", "RoostFiles", "RoostMedia", "RoostControl", "RoostRegisters", "RoostNode",
                "RoostWire", "CWebFiles", nioCore, nioPosix, nioHTTP1, nioWebSocket, logging, hummingbird,
                hummingbirdCore, httpTypes, nioHTTPTypes, nioHTTPTypesHTTP1, nioEmbedded, nioTLS, nioSSL, "COpenSSL",
                "CZlib", "RoostPush",
            ]),
        layer(
            "RoostConnection",
            [
                "RoostCore", "RoostFiles", "RoostSession", "RoostWire", nioCore, nioPosix, nioHTTP1, nioWebSocket,
                nioSSL, "RoostTLS",
            ]),

        // The only target that knows async-http-client
        layer("RoostS3", ["RoostCore", "RoostTLS", nioCore, nioPosix, nioHTTP1, nioSSL, httpClient]),

        layer(
            "RoostPushSender",
            ["RoostCore", "RoostPush", "RoostTLS", "COpenSSL", nioCore, nioPosix, nioHTTP1, nioHTTP2, crypto]),

        // Clients that break the rules, written from the protocol's page: they share no code with ours.
        layer("RoostHostile", ["RoostCore", nioCore, nioPosix]),

        // L4: wiring
        layer(
            "RoostServer",
            [
                "RoostCore", "RoostRing", "RoostMembership", "RoostMailbox", "RoostLog", "RoostSession", "RoostControl",
                "RoostRegisters", "RoostNode", "RoostWire", "RoostStorage", "RoostTransport", "RoostConsensus",
                "RoostFiles", "RoostMedia", "RoostS3", "COpenSSL", nioCore, nioPosix, logging, metrics, lifecycle,
                lifecycleSignals, configuration, hummingbird, hummingbirdCore, "RoostPush", "RoostPushSender",
            ]),

        layer("RoostOperator"),

        // The library for apps
        layer(
            "RoostClient",
            [
                "RoostCore", "RoostFiles", "RoostSession", "RoostWire", "RoostEncryption", "RoostDevice",
                "RoostConnection", grdb, nioCore, nioPosix, nioHTTP1,
            ]),

        // L5: commands
        .executableTarget(
            name: "roost",
            dependencies: [
                "RoostCore", "RoostFiles", "RoostLog", "RoostNode", "RoostStorage", "RoostClient",
                "RoostConnection", "RoostServer", "RoostOperator", arguments, nioCore, nioPosix,
                nioHTTP1,
            ],
            // Commands only parse and print. They compile last, while the other cores are idle.
            swiftSettings: strict + [.unsafeFlags(["-Onone"])], linkerSettings: [standalone]),

        // The simulator and the load generator
        layer(
            "RoostSimulator",
            [
                "RoostCore", "RoostRing", "RoostMembership", "RoostMailbox", "RoostConsensus", "RoostLog",
                "RoostSession", "RoostControl", "RoostRegisters", "RoostNode", "RoostWire",
            ]),
        layer(
            "RoostDeviceSimulator",
            [
                "RoostCore", "RoostConsensus", "RoostSession", "RoostRegisters", "RoostNode", "RoostEncryption",
                "RoostDevice", "RoostSimulator",
            ]),
        .executableTarget(
            name: "roost-sim", dependencies: ["RoostCore", "RoostSimulator", "RoostDeviceSimulator", arguments],
            swiftSettings: strict),
        .executableTarget(
            name: "roost-bench",
            dependencies: [
                "RoostCore", "RoostConnection", "RoostSession", "RoostWire", "RoostHostile", "RoostClient",
                "RoostEncryption", "RoostDevice", arguments,
                histogram, nioCore, nioPosix, nioHTTP1, nioWebSocket,
            ],
            path: "bench/Sources", swiftSettings: strict),

        .executableTarget(
            name: "roost-counts",
            dependencies: [
                "RoostCore", "RoostRing", "RoostConsensus", "RoostLog", "RoostSession", "RoostNode", "RoostWire",
                arguments,
            ],
            path: "bench/Counts", swiftSettings: strict),

        // Coverage-guided fuzzing
        layer(
            "RoostFuzzing",
            [
                "RoostCore", "RoostRing", "RoostMembership", "RoostConsensus", "RoostLog", "RoostSession",
                "RoostControl", "RoostRegisters", "RoostNode", "RoostWire", "RoostFiles", "RoostMedia",
                "RoostSimulator",
            ]),
        .executableTarget(
            name: "roost-fuzz", dependencies: ["RoostCore", "RoostFuzzing"], swiftSettings: instrumented,
            linkerSettings: fuzzerRuntime.map { [.unsafeFlags(["-Xlinker", $0, "-lstdc++", "-lm"])] } ?? []),

        // Fault injection on real nodes
        layer(
            "RoostNemesis",
            [
                "RoostCore", "RoostFiles", "RoostSession", "RoostWire", "RoostConnection", "RoostHostile", histogram,
                nioCore,
                nioPosix, nioHTTP1,
            ]),
        .executableTarget(
            name: "roost-nemesis", dependencies: ["RoostNemesis", arguments], swiftSettings: strict),

        // Tests
        tests("ArchitectureTests", []),
        tests("RoostCoreTests", ["RoostCore"]),
        tests("RoostRingTests", ["RoostCore", "RoostRing"]),
        tests("RoostConsensusTests", ["RoostCore", "RoostConsensus"]),
        tests("RoostMembershipTests", ["RoostCore", "RoostMembership"]),
        tests("RoostMailboxTests", ["RoostCore", "RoostMailbox"]),
        tests("RoostControlTests", ["RoostCore", "RoostRing", "RoostMembership", "RoostConsensus", "RoostControl"]),
        tests("RoostRegistersTests", ["RoostCore", "RoostConsensus", "RoostRegisters"]),
        tests(
            "RoostNodeTests",
            [
                "RoostCore", "RoostRing", "RoostConsensus", "RoostMailbox", "RoostSession", "RoostRegisters",
                "RoostNode",
            ]),
        tests("RoostSimulatorTests", ["RoostSimulator"], exclude: ["Seeds"]),
        tests("RoostDeviceSimulatorTests", ["RoostCore", "RoostEncryption", "RoostDevice", "RoostDeviceSimulator"]),
        tests("RoostLogTests", ["RoostCore", "RoostLog"]),
        tests(
            "RoostStorageTests",
            ["RoostCore", "RoostLog", "RoostFiles", "RoostMedia", "RoostStorage", logging, nioCore]),
        tests(
            "RoostTransportTests",
            [
                "RoostCore", "RoostConsensus", "RoostRing", "RoostFiles", "RoostMedia", "RoostControl",
                "RoostRegisters", "RoostNode", "RoostWire", "RoostTransport", "RoostFuzzing", nioCore, nioPosix,
                logging, lifecycle, hummingbird,
            ]),
        tests("RoostS3Tests", ["RoostCore", "RoostS3", nioCore]),
        tests("RoostPushTests", ["RoostCore", "RoostMailbox", "RoostPush"]),
        tests("RoostPushSenderTests", ["RoostCore", "RoostPushSender", crypto]),
        tests("RoostServerTests", ["RoostCore", "RoostTransport", "RoostServer", metrics]),
        tests("RoostClientTests", ["RoostCore", "RoostEncryption", "RoostClient"]),
        tests("RoostOperatorTests", ["RoostOperator"]),
        tests(
            "ClusterTests",
            [
                "RoostCore", "RoostFiles", "RoostSession", "RoostWire", "RoostConnection", "RoostNemesis",
                "RoostHostile", "RoostClient", "RoostDevice", "RoostStorage", grdb, nioCore, nioPosix, nioHTTP1,
            ]),
        tests("RoostFuzzingTests", ["RoostCore", "RoostWire", "RoostFuzzing"], exclude: ["Corpus"]),
        tests("RoostNemesisTests", ["RoostCore", "RoostNemesis"]),
        tests("RoostSessionTests", ["RoostCore", "RoostSession"]),
        tests("RoostFilesTests", ["RoostCore", "RoostFiles"]),
        tests("RoostMediaTests", ["RoostCore", "RoostFiles", "RoostMedia"]),
        tests("RoostEncryptionTests", ["RoostCore", "RoostFiles", "RoostEncryption"]),
        tests("RoostDeviceTests", ["RoostCore", "RoostSession", "RoostEncryption", "RoostDevice"]),
        tests(
            "RoostWireTests",
            ["RoostCore", "RoostConsensus", "RoostRing", "RoostSession", "RoostControl", "RoostNode", "RoostWire"]),
        tests(
            "RoostConnectionTests",
            [
                "RoostCore", "RoostFiles", "RoostSession", "RoostWire", "RoostConnection", nioCore, nioPosix, nioHTTP1,
                nioWebSocket,
            ]),
    ],
    swiftLanguageModes: [.v6]
)
