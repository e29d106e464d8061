import Foundation
import Glibc
import RoostLog
import RoostStorage

/// The folder `damaged` of a data directory. For each open loss, it has the empty file `loss-KEY`, and this node's
/// damaged files as `loss-KEY-NAME`, which are hard links. They also tell of a loss whose record is gone.
struct KeptFiles: Sendable {
    /// Unlike a full disk, this is no reason for the log to wait.
    private struct TooLittleSpace: Error, CustomStringConvertible {
        let description: String = "a copy needs a fifth of the disk to be free"
    }

    let dataPath: String
    private let files = SystemFiles()

    private var folder: String { dataPath + "/damaged" }

    /// The keys of the losses that have a file here.
    func keys() throws -> Set<String> {
        Set(try names().compactMap(Self.key))
    }

    /// The files of those segments that still have one.
    func paths(ofSegments numbers: Set<UInt32>) throws -> [String] {
        guard !numbers.isEmpty else { return [] }
        return try files.names(in: dataPath + "/log").compactMap(SegmentName.init(fileName:))
            .filter { numbers.contains($0.number) }.map { "\(dataPath)/log/\($0.fileName)" }
    }

    func mark(_ key: String) throws {
        let path: String = "\(folder)/loss-\(key)"
        guard !files.exists(path) else { return }
        try files.makeDirectory(folder)
        files.close(try files.open(path, .create))
        try files.syncDirectory(folder)
        try files.syncDirectory(dataPath)
    }

    /// Call ``mark(_:)`` first.
    func keep(_ path: String, for key: String) throws {
        let target: String = "\(folder)/loss-\(key)-\(path.split(separator: "/").last ?? "")"
        guard files.exists(path), !files.exists(target) else { return }
        if link(path, target) != 0 {
            guard errno != ENOSPC, errno != EDQUOT else { throw StorageError.noSpace(path: target) }
            // Media may have a disk of their own. Their copies must not fill that of the log.
            let space: DiskSpace = try files.space(at: folder)
            guard space.freeBytes > space.totalBytes / 5 else { throw TooLittleSpace() }
            try FileManager.default.copyItem(atPath: path, toPath: target)
            let copy: OpenFile = try files.open(target, .read)
            defer { files.close(copy) }
            try files.syncData(copy)
        }
        try files.syncDirectory(folder)
    }

    func delete(_ keys: [String]) throws {
        guard !keys.isEmpty else { return }
        let doomed: [String] = try names().filter { Self.key(of: $0).map { keys.contains($0) } == true }
        for name in doomed { try files.delete("\(folder)/\(name)") }
        if !doomed.isEmpty { try files.syncDirectory(folder) }
    }

    private func names() throws -> [String] {
        files.exists(folder) ? try files.names(in: folder) : []
    }

    private static func key(of name: String) -> String? {
        let words: [Substring] = name.split(separator: "-")
        return words.count > 1 && words[0] == "loss" && words[1].allSatisfy(\.isHexDigit) ? String(words[1]) : nil
    }
}
