import RoostCore
import RoostFiles
import RoostMedia
import Synchronization

/// Compares what the disk has of one file with what it should have, and corrects the index and the faults. Use it on
/// the thread that writes the file.
struct FileInspector {
    let shelf: MediaShelf
    let file: FileID

    private var folder: MediaFolder { shelf.folder }

    /// Reads the records and the length. Unless the thread `hasWritten`, a loss is somebody else's work, and other
    /// files may be lost too. A check reads past the system's cache.
    @discardableResult
    func inspect(hasWritten: Bool = false, isCheck: Bool = false) throws(MediaRefusal) -> MediaListing? {
        let (length, record): (Int?, StoredFile?)
        do throws(MediaRefusal) {
            length = try shelf.disk { () throws(StorageError) in try folder.length(of: file) }
            record = try healedRecord(hasBytes: length != nil, isCheck: isCheck)
        } catch {
            shelf.noteUnreadable(file)
            throw error
        }
        let old: IndexedFile? = shelf.withIndex { $0[file] }
        let fault: FileFaults.Fault? = fault(of: record, length: length, old: old)
        setFault(fault)
        if record != nil || fault == nil {
            shelf.attempt { () throws(StorageError) in try shelf.list?.note(record, of: file) }
        }
        let entry: IndexedFile? = record.map {
            IndexedFile(
                file, $0, hasBytes: length != nil, isDamaged: fault != nil, filesMove: shelf.filesMove,
                limits: shelf.limits, now: shelf.now)
        }
        shelf.setEntry(entry, of: file)
        if !hasWritten, let old, old.storedBytes != entry?.storedBytes { shelf.doubtIndex() }
        return record.map { MediaListing(file: file, record: $0, hasBytes: length != nil) }
    }

    /// Takes the result of a reading of all parts. A write may have come between, so damage is read once more.
    func judge(damaged: Set<Int>) throws(MediaRefusal) {
        guard let listing = try inspect(), listing.hasBytes else { return }
        for part in damaged.sorted() {
            guard try !shelf.isWhole(part, of: listing) else { continue }
            setFault(FileFaults.Fault(parts: damaged, isLost: shelf.fault(of: file)?.isLost == true))
            try inspect()
            return
        }
        try noteWhole(length: listing.record.length)
    }

    /// Takes a record without holds, made from whole bytes. If the list names nobody who keeps them, the fault stays.
    func rebuild(from bare: StoredFile) throws(MediaRefusal) -> MediaListing? {
        if try inspect() == nil {
            let record: StoredFile = shelf.completed(bare, of: file)
            guard record.isKept(at: shelf.now) else { return nil }
            shelf.warn("rebuilding the record of a file from its bytes and the list", file)
            try shelf.disk { () throws(StorageError) in try folder.write(record, of: file) }
        }
        setFault(nil)
        return try inspect(hasWritten: true)
    }

    /// Takes the checked holds of a picture without a record. Deletes the picture if none of them keeps it.
    func settle(_ holds: StoredFile) throws(MediaRefusal) {
        guard try inspect() == nil, shelf.isListed(file) else { return }
        let merged: StoredFile = shelf.completed(holds, of: file)
        guard merged.isKept(at: shelf.now) else { return try delete() }
        shelf.attempt { () throws(StorageError) in try shelf.list?.note(merged, of: file) }
    }

    /// A part was written in place. Returns whether no damaged one is left.
    func noteRepair(of part: Int, _ record: StoredFile) throws(MediaRefusal) -> Bool {
        guard var fault = shelf.fault(of: file) else { return true }
        fault.parts = (fault.parts ?? Set(0..<record.partCount)).subtracting([part])
        guard fault.parts == [] else {
            setFault(fault)
            return false
        }
        try noteWhole(length: record.length)
        return true
    }

    /// The object store has the bytes that are not here, or lacks them.
    func noteObject(isThere: Bool) throws(MediaRefusal) {
        guard try inspect()?.hasBytes == false else { return }
        setFault(isThere ? nil : shelf.fault(of: file) ?? FileFaults.Fault())
        try inspect()
    }

    func markLost() {
        guard let fault = shelf.fault(of: file) else { return }
        setFault(FileFaults.Fault(parts: fault.parts, isLost: true))
        shelf.attempt { () throws(StorageError) in try shelf.copies?.markLost(file) }
    }

    /// Deletes all that the node has of the file.
    func delete() throws(MediaRefusal) {
        // The list and the copy first, or a crash would make this look like a loss.
        shelf.attempt { () throws(StorageError) in try shelf.list?.note(nil, of: file) }
        try shelf.disk { () throws(StorageError) in
            try shelf.copies?.delete(file)
            try folder.delete(folder.path(of: file))
            try folder.deleteRecord(of: file)
        }
        setFault(nil)
        shelf.setEntry(nil, of: file)
    }

    func setFault(_ fault: FileFaults.Fault?) {
        let old: FileFaults.Fault? = shelf.withFaults { exchange(&$0[file], with: fault) }
        guard fault == nil, old?.isLost == true else { return }
        shelf.attempt { () throws(StorageError) in try shelf.copies?.unmarkLost(file) }
    }

    private func noteWhole(length: Int) throws(MediaRefusal) {
        try shelf.disk { () throws(StorageError) in
            guard try folder.length(of: file) ?? 0 > length else { return }
            try folder.files.withFile(folder.path(of: file), .update) { open throws(StorageError) in
                try folder.files.truncate(open, to: length)
            }
        }
        setFault(nil)
        try inspect(hasWritten: true)
    }

    /// Both copies of the record and the list, merged. Writes a copy that differs: a merge never undoes a change.
    private func healedRecord(hasBytes: Bool, isCheck: Bool) throws(MediaRefusal) -> StoredFile? {
        let first: StoredFile? = try shelf.firstRecord(of: file, isCheck: isCheck)
        guard let copies = shelf.copies else { return first }
        let isCopyCurrent: Bool = shelf.areCopiesCurrent.load(ordering: .relaxed) || shelf.isListed(file)
        if !isCopyCurrent, !hasBytes, !folder.hasRecord(of: file) {
            shelf.attempt { () throws(StorageError) in try copies.delete(file) }
            return nil
        }
        let second: StoredFile? = try shelf.disk { () throws(StorageError) in try copies.record(of: file) }
        guard let found = first ?? second else { return nil }
        var record: StoredFile = shelf.completed(found, of: file)
        if let second { record.merge(second) }
        if record != first {
            shelf.warn("restoring a damaged, missing or older record of a file", file)
            shelf.attempt { () throws(StorageError) in try folder.write(record, of: file) }
        }
        if record != second { shelf.attempt { () throws(StorageError) in try copies.write(record, of: file) } }
        return record
    }

    private func fault(of record: StoredFile?, length: Int?, old: IndexedFile?) -> FileFaults.Fault? {
        var fault: FileFaults.Fault? = shelf.fault(of: file)
        if fault == nil, old == nil, shelf.copies?.isMarkedLost(file) == true { fault = FileFaults.Fault(isLost: true) }
        guard let record else {
            let wasNeeded: Bool = shelf.isListed(file) || old?.storedBytes ?? 0 > 0
            guard wasNeeded || length != nil || folder.hasRecord(of: file) else { return fault }
            return FileFaults.Fault(isLost: fault?.isLost == true)
        }
        guard record.isKept(at: shelf.now) else { return nil }
        if let length { return length == record.length ? fault : fault ?? FileFaults.Fault() }
        // An upload writes the record before it renames the bytes.
        guard fault != nil || !shelf.filesMove && !shelf.withTable({ $0.hasUpload(of: file) }) else { return nil }
        return FileFaults.Fault(isLost: fault?.isLost == true)
    }
}
