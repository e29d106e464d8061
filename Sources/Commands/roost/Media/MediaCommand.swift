import ArgumentParser
import Foundation
import RoostConnection
import RoostFiles

struct MediaCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "media", abstract: "Upload or download a file.",
        discussion: """
            For scripts. The file is encrypted here, and the nodes never see the key. `roost media put` prints a name \
            that holds the key: anybody with this name and an account can download the file. Get a token \
            from `POST /v1/sessions`.
            """,
        subcommands: [Put.self, Get.self])

    struct Access: ParsableArguments {
        @Option(help: "URL of a node, or several separated by commas. If one fails, the next is tried.")
        var node = "http://127.0.0.1:7400"

        @Option(help: "The token of a device. (default: ROOST_TOKEN)")
        var token: String?

        func transfers() throws -> FileTransfers {
            guard let token = token ?? ProcessInfo.processInfo.environment["ROOST_TOKEN"] else {
                throw ValidationError("no token: set ROOST_TOKEN or use --token")
            }
            let nodes = try node.split(separator: ",").map { try NodeAddress(String($0)) }
            guard !nodes.isEmpty else { throw ValidationError("--node needs at least one URL") }
            return FileTransfers(nodes: nodes, token: token)
        }
    }

    struct Put: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "put", abstract: "Upload a file and print its name.")

        @OptionGroup var access: Access
        @Option(help: "How many days the nodes keep the file. (default: the longest time that they allow)")
        var days: Int?
        @Argument(help: "The file.")
        var file: String

        func run() async throws {
            let transfers = try access.transfers()
            let upload = try await transfers.prepare(file, name: "", bytesMax: try await transfers.fileBytesMax())
            try await transfers.send(upload, days: days)
            print("\(upload.reference.id)#\(upload.reference.key.text).\(upload.reference.layout.size)")
        }
    }

    struct Get: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "get", abstract: "Download a file. Nothing is overwritten.")

        @OptionGroup var access: Access
        @Argument(help: "The name that `roost media put` has printed.")
        var name: String
        @Argument(help: "Where to save the file.")
        var file: String

        func run() async throws {
            let parts: [String] = name.split { $0 == "#" || $0 == "." }.map(String.init)
            guard parts.count == 3, let id = FileID(parts[0]), let key = FileKey(text: parts[1]),
                let layout = Int(parts[2]).flatMap({ FileLayout(size: $0) })
            else {
                throw ValidationError("invalid name: use ID#KEY.LENGTH, as printed by `roost media put`")
            }
            let reference = SharedFile(id: id, key: key, layout: layout, name: "")
            _ = try await access.transfers().load(reference, to: .file(file))
        }
    }
}
