import Foundation
import RoostFiles

/// The head of a WAV file: where the sound is, and how it is written. Only PCM with 16 bits is known, which `arecord -f
/// cd` and the recorders of telephones write.
struct WaveRecording: Equatable {
    /// The place of the sound in the file.
    let sound: Range<Int>
    /// The bytes of one second.
    let bytesPerSecond: Int

    /// The head is within this many bytes of every file that programs write.
    static let headBytesMax = 64 * 1024
    /// The values of a wave form: one for each column of a small picture.
    private static let columns = 64
    /// How much of each column is measured: about a tenth of a second.
    private static let measuredBytes = 16 * 1024

    /// Reads the first bytes of a file of `size` bytes; `nil` if it is no such recording.
    init?(head: [UInt8], size: Int) {
        func number(_ offset: Int, _ count: Int) -> Int {
            (0..<count).reduce(0) { $0 | Int(head[offset + $1]) << (8 * $1) }
        }
        func text(_ offset: Int) -> String { String(decoding: head[offset..<offset + 4], as: UTF8.self) }
        guard head.count >= 12, text(0) == "RIFF", text(8) == "WAVE" else { return nil }
        var offset = 12
        var rate: Int?
        while offset + 8 <= head.count {
            let start = offset + 8
            let length = number(offset + 4, 4)
            if text(offset) == "fmt ", length >= 16, start + 16 <= head.count {
                // 0xFFFE is the longer form of the same format.
                let isPCM = [1, 0xFFFE].contains(number(start, 2)) && number(start + 14, 2) == 16
                rate = isPCM ? number(start + 8, 4) : nil
            }
            if text(offset) == "data" {
                guard let rate, rate > 0, start < size else { return nil }
                // A recorder that was interrupted has not written the length.
                let end = length == 0 || length == 0xFFFF_FFFF ? size : min(start + length, size)
                sound = start..<end
                bytesPerSecond = rate
                return
            }
            // Chunks have an even length.
            offset = start + length + length % 2
        }
        return nil
    }

    /// The length in milliseconds.
    var milliseconds: UInt32 { UInt32(clamping: sound.count * 1000 / bytesPerSecond) }

    /// The parts of the file that ``loudness(of:)`` needs, in order.
    var measured: [Range<Int>] {
        (0..<WaveRecording.columns).map { column in
            let start = sound.count * column / WaveRecording.columns & ~1
            let end = sound.count * (column + 1) / WaveRecording.columns
            return sound.lowerBound + start..<sound.lowerBound + min(end, start + WaveRecording.measuredBytes)
        }
    }

    /// The loudest sample of a part, 0 to 255.
    static func loudness(of bytes: [UInt8]) -> UInt8 {
        var loudest = 0
        for index in stride(from: 0, to: bytes.count - 1, by: 2) {
            let sample = Int16(truncatingIfNeeded: Int(bytes[index]) | Int(bytes[index + 1]) << 8)
            loudest = max(loudest, Int(sample.magnitude))
        }
        return UInt8(min(loudest >> 7, 255))
    }
}

extension FileTransfers {
    /// Measures a recording, to send it as a voice message. It must be a WAV file of 16 bits.
    public func voice(_ path: String) async throws(TransferFailure) -> SharedFile.Voice {
        try await FileTransfers.blocking { () throws(TransferFailure) in
            let file = try LocalFile(path, O_RDONLY)
            let head = try file.read(0..<WaveRecording.headBytesMax)
            guard let recording = WaveRecording(head: head, size: try file.size()) else {
                throw .notARecording(path: path)
            }
            var waveform: [UInt8] = []
            for part in recording.measured { waveform.append(WaveRecording.loudness(of: try file.read(part))) }
            return SharedFile.Voice(milliseconds: recording.milliseconds, waveform: waveform)
        }
    }
}
