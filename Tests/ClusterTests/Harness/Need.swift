import Foundation
import RoostNemesis
import Testing

/// Something that a test needs from its machine. Without it the test fails for root, who can provide it, and is skipped
/// for other users.
struct Need: TestTrait, SuiteTrait, TestScoping {
    struct Unmet: Error, CustomStringConvertible {
        let description: String
    }

    let isMet: Bool
    let advice: String

    static let isRoot = geteuid() == 0
    var isRecursive: Bool { true }

    func prepare(for test: Test) async throws {
        try await ConditionTrait.enabled(if: isMet || Need.isRoot, Comment(rawValue: advice)).prepare(for: test)
    }

    func provideScope(
        for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
    ) async throws {
        guard isMet else { throw Unmet(description: advice) }
        try await function()
    }

    /// The path of a program in the `PATH` or in the system's folders.
    static func path(of program: String) -> String? {
        let path = (ProcessInfo.processInfo.environment["PATH"] ?? "") + ":/usr/sbin:/sbin"
        return path.split(separator: ":").map { "\($0)/\(program)" }
            .first { FileManager.default.isExecutableFile(atPath: $0) }
    }
}

extension Trait where Self == Need {
    static var needsRoot: Need { Need(isMet: Need.isRoot, advice: "this test needs root: run it with sudo") }

    static func needs(_ program: String, from package: String? = nil) -> Need {
        Need(
            isMet: Need.path(of: program) != nil,
            advice: "\(program) is missing: sudo ./cluster/apt-install \(package ?? program)")
    }

    static var needsHosts: Need {
        Need(
            isMet: Need.isRoot && Need.path(of: "ip") != nil,
            advice: "network namespaces need root and iproute2: sudo ./cluster/apt-install iproute2")
    }

    static var needsClocks: Need {
        Need(isMet: Network.hasClocks, advice: "libfaketime is missing: sudo ./cluster/apt-install libfaketime")
    }

    static var needsSeaweedFS: Need {
        Need(isMet: S3Server.program != nil, advice: "no S3 server: install SeaweedFS, so that weed is in the PATH")
    }
}
