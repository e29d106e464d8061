import Foundation

/// The program under test.
enum RoostBinary {
    struct Missing: Error, CustomStringConvertible {
        let places: [String]

        var description: String {
            "no roost program found: build it (./cluster/build), or set ROOST_BIN. "
                + "Searched \(places.joined(separator: ", "))"
        }
    }

    /// The program in `ROOST_BIN`, or the one that the package has built; a release build comes first.
    static func path() throws -> String {
        var places: [String] = []
        if let named = ProcessInfo.processInfo.environment["ROOST_BIN"] {
            places = [named]
        } else {
            let root = URL(filePath: #filePath).appending(path: "../../../..").standardizedFileURL
            places = ["release", "debug"].map { root.appending(path: ".build/\($0)/roost").path }
        }
        guard let path = places.first(where: { FileManager.default.isExecutableFile(atPath: $0) }) else {
            throw Missing(places: places)
        }
        return path
    }
}
