import RoostCore

/// Encodings that log records share with messages between nodes.
extension ByteWriter {
    /// Writes a receipt's whole progress.
    public mutating func write(_ progress: ReceiptProgress) {
        writePlain(progress)
        writeRest(progress)
    }

    /// Writes the maxima, their times, and what devices know of them.
    mutating func writePlain(_ progress: ReceiptProgress) {
        writeNumber(progress.deliveredUpTo)
        writeNumber(progress.readUpTo)
        writeNumber(progress.deliveredAt)
        writeNumber(progress.readAt)
        writeCount(progress.known.count)
        for known in progress.known {
            writeFixed(known.device)
            writeNumber(known.deliveredUpTo)
            writeNumber(known.readUpTo)
        }
    }

    /// Writes expired and erased numbers, and what devices know of the expired ones.
    mutating func writeRest(_ progress: ReceiptProgress) {
        writeNumber(progress.erasedUpTo)
        write(progress.expired)
        for known in progress.known { writeNumber(known.expired, upTo: Limits.streamNumberMax) }
    }

    /// Writes the runs, each by its two ends.
    public mutating func write(_ numbers: NumberRuns) {
        writeCount(numbers.runs.count)
        for run in numbers.runs {
            writeNumber(run.from)
            writeNumber(run.upTo)
        }
    }
}

extension ByteReader {
    /// Reads what ``ByteWriter/write(_:)-(ReceiptProgress)`` writes.
    public mutating func readReceiptProgress() throws(ByteReaderError) -> ReceiptProgress {
        let plain = try readPlainProgress()
        let erasedUpTo = try readStreamNumber()
        let expired = try readNumberRuns()
        var known = plain.known
        for index in known.indices { known[index].expired = try readNumber(upTo: Limits.streamNumberMax) }
        return ReceiptProgress(
            deliveredUpTo: plain.deliveredUpTo, readUpTo: plain.readUpTo,
            deliveredAt: plain.deliveredAt, readAt: plain.readAt,
            expired: expired, erasedUpTo: erasedUpTo, known: known)
    }

    /// Reads what ``ByteWriter/writePlain(_:)`` writes.
    mutating func readPlainProgress() throws(ByteReaderError) -> ReceiptProgress {
        let (delivered, read) = (try readStreamNumber(), try readStreamNumber())
        let (deliveredAt, readAt) = (try readWallTime(), try readWallTime())
        var known: [ReceiptProgress.Known] = []
        for _ in 0..<(try readCount(limit: ReceiptProgress.knownMax)) {
            known.append(
                .init(device: try readID(), deliveredUpTo: try readStreamNumber(), readUpTo: try readStreamNumber())
            )
        }
        return ReceiptProgress(
            deliveredUpTo: delivered, readUpTo: read, deliveredAt: deliveredAt, readAt: readAt,
            known: known)
    }

    /// Reads what ``ByteWriter/write(_:)-(NumberRuns)`` writes.
    public mutating func readNumberRuns() throws(ByteReaderError) -> NumberRuns {
        var numbers = NumberRuns()
        for _ in 0..<(try readCount(limit: NumberRuns.runsMax)) {
            guard let run = NumberRuns.Run(from: try readStreamNumber(), upTo: try readStreamNumber()) else {
                throw .invalidValue(field: "run of numbers")
            }
            numbers.insert(run)
        }
        return numbers
    }
}

extension ReceiptProgress {
    /// Whether nothing has expired and nothing is erased. Its record then has the shorter form.
    var isPlain: Bool { erasedUpTo == 0 && expired.isEmpty }
}
