import ArgumentParser
import Foundation
import RoostClient
import RoostCore

/// The directory with the keys and the history of one user in one cluster: `USER@CLUSTER`.
struct DeviceDirectory {
    let url: URL
    let user: String
    let nodes: [String]

    static let defaultNode = "http://127.0.0.1:7400"
    /// The file that lists the nodes. It exists from the first login on.
    private static let nodesFile = "nodes"

    /// Chooses the directory. What the command line leaves out comes from earlier logins, if they all agree.
    static func find(user: String?, nodes: [String]?) async throws -> DeviceDirectory {
        let known = try all().filter { user == nil || $0.user == user }
        let former = known.isEmpty ? try Self.former(in: root).filter { user == nil || $0.user == user } : []
        let users = Set((known + former).map(\.user)).sorted()
        guard users.count <= 1 else {
            throw ValidationError("choose an account with --user: \(users.joined(separator: ", "))")
        }
        guard let user = user ?? users.first else {
            throw ValidationError("nobody is logged in here: add --user NAME, and --register for a new account")
        }
        guard UserName(user) != nil else {
            throw ValidationError("“\(user)” is not a user name: 1 to 64 of a-z 0-9 . _ -")
        }
        guard nodes != nil || Set(known.map(\.nodes)).count <= 1 else {
            throw ValidationError("\(user) has accounts in several clusters: choose one with --node")
        }
        let nodes = nodes ?? known.first?.nodes ?? [defaultNode]
        let matching = known.filter { $0.nodes.contains(where: nodes.contains) }
        do {
            // Clusters that used the same address one after the other have different ids. A node that hangs must not
            // delay a device that knows where it belongs.
            let cluster = try await withTimeout(.seconds(matching.count == 1 ? 5 : 3600)) {
                try await RoostClient.cluster(at: nodes)
            }
            guard let cluster else { throw ChatFailure("no node has answered: check --node") }
            let id = cluster.filter { $0.isLetter || $0.isNumber || $0 == "-" }
            return try await DeviceDirectory(url: root.appending(path: "\(user)@\(id)"), user: user, nodes: nodes)
                .orOfOtherRegion(among: known)
        } catch {
            let matching = matching + former
            guard matching.count == 1 else { throw error }
            return DeviceDirectory(url: matching[0].url, user: user, nodes: nodes)
        }
    }

    var wasLoggedIn: Bool { FileManager.default.fileExists(atPath: url.appending(path: Self.nodesFile).path) }

    /// Stores the nodes, so that later commands need neither `--node` nor `--user`.
    func remember() throws {
        try Data(nodes.joined(separator: "\n").utf8).write(to: url.appending(path: Self.nodesFile), options: .atomic)
    }

    /// `$XDG_STATE_HOME/roost`, or `~/.local/state/roost`.
    private static var root: URL {
        let environment = ProcessInfo.processInfo.environment
        if let state = environment["XDG_STATE_HOME"], state.hasPrefix("/") { return URL(filePath: "\(state)/roost") }
        return URL(filePath: "\(environment["HOME"] ?? NSHomeDirectory())/.local/state/roost")
    }

    private static func all() throws -> [DeviceDirectory] {
        let files = FileManager.default
        guard files.fileExists(atPath: root.path) else { return [] }
        return try files.contentsOfDirectory(atPath: root.path).compactMap { name in
            let url = root.appending(path: name)
            guard let list = files.contents(atPath: url.appending(path: nodesFile).path) else { return nil }
            let nodes = String(decoding: list, as: UTF8.self).split(separator: "\n").map(String.init)
            return DeviceDirectory(url: url, user: String(name.prefix { $0 != "@" }), nodes: nodes)
        }
    }
}
