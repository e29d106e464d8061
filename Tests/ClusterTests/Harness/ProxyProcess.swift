import Foundation
import RoostConnection
import RoostNemesis

/// A real proxy with the configuration of this repository; only the addresses are different.
struct ProxyProcess {
    enum Kind: String, CaseIterable, Sendable {
        case haproxy
        case nginx

        fileprivate var configuration: (file: String, listen: String, arguments: (String, String) -> [String]) {
            switch self {
            case .haproxy: ("haproxy.cfg", "bind :8443", { file, _ in ["-db", "-f", file] })
            case .nginx:
                (
                    "nginx.conf", "listen 8444",
                    { file, directory in
                        ["-c", file, "-e", "stderr", "-g", "daemon off; pid \(directory)/nginx.pid;"]
                    }
                )
            }
        }
    }

    struct Missing: Error {
        let line: String
    }

    let address: NodeAddress
    private let process: RoostProcess

    /// Starts a proxy in front of a cluster.
    init(_ kind: Kind, before cluster: TestCluster) async throws {
        let port = FreePorts.take(1)[0]
        address = NodeAddress(host: "127.0.0.1", port: port)
        let (name, listen, arguments) = kind.configuration
        let shipped = URL(filePath: #filePath).appending(path: "../../../../cluster/proxy/\(name)").standardizedFileURL
        var text = try String(contentsOf: shipped, encoding: .utf8)
        let keyword = listen.prefix { $0 != " " }
        var changes = [(listen, "\(keyword) 127.0.0.1:\(port)")]
        for (index, node) in cluster.nodes.enumerated() {
            changes.append(("10.0.0.\(index + 1):7400", node.address.authority))
        }
        for (line, own) in changes {
            guard text.contains(line) else { throw Missing(line: line) }
            text = text.replacing(line, with: own)
        }
        // A test machine does not allow that many open files.
        text = text.replacing("200000", with: "1000").replacing("65536", with: "500")
        let file = cluster.directory.appending(path: name)
        try Data(text.utf8).write(to: file)
        let log = cluster.directory.appending(path: "\(kind.rawValue).log")
        let command = [kind.rawValue] + arguments(file.path, cluster.directory.path)
        process = try await RoostProcess(command, output: log)
    }

    func end() async throws {
        try await process.end(by: SIGTERM)
    }
}
