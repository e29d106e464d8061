import Foundation
import Glibc
import RoostCore
import RoostStorage

/// The settings file of a host, and the files beside it.
struct HostFiles {
    static let standardSettings = "/etc/roost/roost.yaml"
    static let standardVariables: String = "/etc/roost/roost.env"
    /// The service's user exists only while it runs, and reads through this group.
    static let group = "roost-keys"

    let settings: String
    let folder: String

    init(settings: String) {
        let url: URL = URL(filePath: settings).absoluteURL.standardized
        self.settings = url.path
        folder = url.deletingLastPathComponent().path
    }

    var isStandard: Bool { settings == HostFiles.standardSettings }
    /// The service's file of variables, if it has one.
    var variables: String? { isStandard && exists(HostFiles.standardVariables) ? HostFiles.standardVariables : nil }
    /// Whether systemd runs what these files configure.
    var isManaged: Bool { isStandard && exists("/run/systemd/system") }
    var clusterKey: String { "\(folder)/cluster.key" }
    var dataKey: String { "\(folder)/data.key" }
    /// The chain and its key. In one file, they change together.
    var certificate: String { "\(folder)/tls.pem" }
    var relaySecret: String { "\(folder)/turn-secret.key" }
    var relaySettings: String { "\(folder)/turnserver.conf" }
    /// Identifies this host to the cluster until it has joined.
    var joinKey: String { "\(folder)/join.key" }
    /// Outlives the data directory, so that a lost disk does not lead to a second cluster.
    var clusterID: String { "\(folder)/cluster-id" }
    /// Keeps a later run from creating an empty cluster, which would turn away the devices of the backup.
    var restoreMark: String { "\(folder)/awaits-restore" }

    func exists(_ path: String) -> Bool { SystemFiles().exists(path) }

    /// Creates the folder, and keeps other runs out of it until the process ends.
    func lock() throws {
        if mkdir(folder, 0o755) == 0 { chmod(folder, 0o755) }
        guard access(folder, W_OK) == 0 else {
            let reason = String(cString: strerror(errno))
            throw Refused(
                "cannot write to \(folder): \(reason).\(geteuid() == 0 ? "" : " Run this command with sudo.")")
        }
        guard flock(open(folder, O_RDONLY | O_CLOEXEC), LOCK_EX | LOCK_NB) == 0 else {
            throw Refused("Another roost setup is working in \(folder). Wait for it, or end it.")
        }
    }

    /// Reads a key file, after creating it if there is none.
    @discardableResult
    func keepOrMakeKey(_ path: String) throws -> Keyring {
        if !exists(path) { try write(Data(Keyring(KeyCommand.randomKey()).encode()), to: path) }
        return try KeyFile(path).keyring()
    }

    /// Replaces a file in one step. Only its owner and a service's group can read it.
    func write(_ contents: Data, to path: String, group: String = HostFiles.group) throws {
        let temporary = "\(path).new"
        unlink(temporary)
        let file: Int32 = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        defer {
            if file >= 0 { close(file) }
            unlink(temporary)
        }
        guard file >= 0, share(file, with: group), Output.writeAll(contents, to: file), fsync(file) == 0,
            rename(temporary, path) == 0
        else { throw ChatFailure(system: "write", URL(filePath: path)) }
        try SystemFiles().syncDirectory(folder)
    }

    private func share(_ file: Int32, with name: String) -> Bool {
        guard geteuid() == 0, let group = getgrnam(name) else { return true }
        return fchown(file, 0, group.pointee.gr_gid) == 0 && fchmod(file, 0o640) == 0
    }
}
