import Foundation
import NIOCore
import RoostCore
import RoostServerCore

/// The response to a health check: 200, or 503 with the reasons.
package struct HealthAnswer {
    package let isGood: Bool
    package let contentType: String
    package let body: ByteBuffer

    static let paths = ["/livez", "/readyz"]

    /// The response at a path; `nil` if the path is no health check.
    package init?(path: some StringProtocol, query: Substring, health: any HealthService) {
        switch path {
        case "/livez": self.init(faults: health.faults)
        case "/readyz":
            let isStrict: Bool = query.split(separator: "&").contains { $0.prefix { $0 != "=" } == "caught-up" }
            self.init(
                obstacles: health.obstacles + (isStrict ? health.arrears : []), cluster: health.cluster,
                regions: health.regions, former: health.formerRegions)
        default: return nil
        }
    }

    private init(faults: [String]) {
        isGood = faults.isEmpty
        contentType = "text/plain; charset=utf-8"
        body = ByteBuffer(string: (isGood ? ["ok"] : faults).joined(separator: "\n") + "\n")
    }

    private init(obstacles: [String], cluster: ClusterID?, regions: [ClusterID], former: [ClusterID]) {
        struct Readiness: Encodable {
            let cluster: String?
            let draft: Bool? = RoostVersion.isDraft ? true : nil
            let ready: Bool
            let reasons: [String]
            let regions: [String]?
            let formerRegions: [String]?
        }
        isGood = obstacles.isEmpty
        contentType = "application/json; charset=utf-8"
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        do {
            let readiness = Readiness(
                cluster: cluster?.description, ready: isGood, reasons: obstacles,
                regions: regions.isEmpty ? nil : regions.map(\.description),
                formerRegions: former.isEmpty ? nil : former.map(\.description))
            body = ByteBuffer(bytes: try encoder.encode(readiness))
        } catch {
            preconditionFailure("texts were not encodable as JSON: \(error)")
        }
    }
}
