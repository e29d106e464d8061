import RoostCore
import RoostLog
import RoostServerCore

/// The state of a log after recovery.
struct RecoveredLog: Sendable {
    var report = LogReplayReport()
    var segments: [SegmentState] = []
    /// The number of the next segment.
    var nextNumber: UInt32 = 1
    var nextLSN = SegmentWriter.firstLSN
    /// Files of segments without records. They are deleted once the next segment records the log's position: until
    /// then, one of them may be the only file that has it.
    var obsoleteFiles: [String] = []
    /// Segments whose files are missing. They stay on the list until their data is copied from other owners.
    var lost: [UInt32] = []
}

/// Reads a log at start: the footers of sealed segments, and the blocks of all others. It repairs the end of the newest
/// segment: it cuts off torn bytes and seals the segment.
struct LogRecovery {
    private let directory: String
    private let node: NodeID
    private let files: any FileSystem
    private let inventory: LogInventory
    private let now: WallTime
    /// The recovered log.
    private(set) var log = RecoveredLog()

    /// Reads the log of `data` and lets `replay` run through it. Files change only after that has succeeded.
    init(
        _ data: DataDirectory, options: LogOptions,
        replay: (LogReplay) throws(StorageError) -> LogReplay.Unreadable
    ) throws(StorageError) {
        directory = data.logPath
        node = data.nodeID
        files = data.files
        now = options.wallTime()
        inventory = try LogInventory(of: data.path, data.files)
        let names = inventory.names
        for (name, next) in zip(names, names.dropFirst()) where name.number == next.number {
            throw .segmentTwice(number: name.number)
        }
        noteLost()
        let surveys = try survey(names, options)
        let bodies = ReplayBodies(
            directory: directory, segments: surveys.map { SegmentState(name: $0.name, key: $0.key, extent: $0.extent) },
            files: files)
        let unreadable = try replay(
            LogReplay(
                directory: directory, files: files, pieces: surveys.flatMap(\.pieces), bodies: bodies,
                onProgress: options.onProgress))
        var damage = try bodies.damage()
        for (location, slots) in unreadable.sorted(by: { $0.key < $1.key }) {
            damage[location.segment, default: []].append(LogCorruption(skipping: location, slots: slots))
        }
        for survey in surveys {
            try adopt(survey, unreadable: damage[survey.name.number] ?? [], isLast: survey.name == names.last)
        }
        log.report.lostSince = log.report.corruptions.compactMap { inventory.lengths.entries[$0.segment]?.begun }.min()
    }

    private mutating func noteLost() {
        log.lost = inventory.missing
        log.nextNumber = inventory.highestNumber + 1
        log.nextLSN = inventory.lengths.position
        log.report.corruptions += log.lost.map(LogInventory.loss)
        log.report.isEndUnknown = !inventory.listed.isDisjoint(with: log.lost)
    }

    /// The names of a log's segments, the oldest first.
    static func names(in directory: String, _ files: any FileSystem) throws(StorageError) -> [SegmentName] {
        guard files.exists(directory) else { return [] }
        return try files.names(in: directory).compactMap(SegmentName.init(fileName:)).sorted()
    }

    /// Finds the key of each segment, or throws. It only reads, so a wrong key cannot be repaired like damage.
    static func keys(
        of names: [SegmentName], in directory: String, _ keyring: Keyring?, _ files: any FileSystem
    ) throws(StorageError) -> [SegmentKey?] {
        try names.map { name throws(StorageError) in
            var segment = try SegmentFile(name, key: nil, in: directory, files)
            defer { segment.close() }
            try segment.findKey(in: keyring)
            return segment.key
        }
    }

    /// Surveys sealed segments on all cores, and the others one by one: a scan holds a whole segment in memory.
    private func survey(_ names: [SegmentName], _ options: LogOptions) throws(StorageError) -> [SegmentSurvey] {
        let keyed = Array(zip(names, try LogRecovery.keys(of: names, in: directory, options.keyring, files)))
        let sealed = keyed.mapOnAllCores { name, key in
            Result { () throws(StorageError) -> SegmentSurvey? in
                let segment = try SegmentFile(name, key: key, in: directory, files)
                defer { segment.close() }
                let survey = try SegmentSurvey.sealed(segment, of: node)
                options.onProgress(survey?.records ?? 0)
                return survey
            }
        }
        return try keyed.indices.map { place throws(StorageError) in
            if let survey = try sealed[place].get() { return survey }
            let (name, key) = keyed[place]
            let segment = try SegmentFile(name, key: key, in: directory, files)
            defer { segment.close() }
            let survey = try SegmentSurvey.scanned(
                segment, of: node, isLast: name == names.last, synced: inventory.lengths[name]?.extent)
            options.onProgress(survey.records)
            return survey
        }
    }

    private mutating func adopt(
        _ survey: SegmentSurvey, unreadable: [LogCorruption], isLast: Bool
    ) throws(StorageError) {
        let corruptions = unreadable.filter { !survey.corruptions.map(\.range).cover($0.range) } + survey.corruptions
        let noted: LogLengths.Entry? = inventory.lengths[survey.name]
        // The lengths know the position at the end that they name. So a copy of a running node's directory, whose
        // segment is shorter than they say, is still compared with the memory of its peers.
        if corruptions.contains(where: { $0.range.upperBound != noted?.extent.bytes }) {
            log.report.isEndUnknown = true
        }
        log.nextNumber = max(log.nextNumber, survey.name.number + 1)
        log.nextLSN = max(log.nextLSN, survey.nextLSN)
        log.report.records += survey.records
        log.report.tornBytes += survey.tornBytes
        log.report.corruptions += corruptions
        if survey.records == 0, corruptions.isEmpty, isLast || !survey.isScanned {
            return log.obsoleteFiles.append(directory + "/" + survey.name.fileName)
        }
        var extent: SegmentExtent = survey.extent
        if isLast, survey.isScanned { extent.bytes = try repairEnd(of: survey) }
        log.report.segments += 1
        if survey.isScanned { log.report.segmentsScanned += 1 }
        log.segments.append(
            SegmentState(
                name: survey.name, key: survey.key, extent: extent, begun: min(noted?.begun ?? now, now),
                accountedBytes: survey.accountedBytes, damage: corruptions.map(\.range)))
    }

    /// Cuts and seals the newest segment of the previous run, and returns its length. A full disk leaves it unsealed.
    private func repairEnd(of survey: SegmentSurvey) throws(StorageError) -> Int {
        let file = try files.open(directory + "/" + survey.name.fileName, .update)
        defer { files.close(file) }
        let length = survey.validBytes
        // Other nodes are told that the replayed records are durable, so sync them first.
        try files.syncData(file)
        if survey.tornBytes > 0 { try cut(file, to: length) }
        guard !survey.ending.isEmpty else { return length }
        do throws(StorageError) {
            try files.write(file, at: length, survey.ending)
            try files.syncData(file)
        } catch .noSpace {
            try cut(file, to: length)
            return length
        }
        return length + survey.ending.count
    }

    private func cut(_ file: OpenFile, to bytes: Int) throws(StorageError) {
        try files.truncate(file, to: bytes)
        try files.syncData(file)
    }
}
