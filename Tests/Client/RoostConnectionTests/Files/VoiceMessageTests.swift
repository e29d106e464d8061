import Foundation
import RoostConnection
import RoostFiles
import Testing

/// Tests how a recording becomes a voice message.
@Suite final class VoiceMessageTests {
    private let path = NSTemporaryDirectory() + "roost-voice-\(UUID().uuidString).wav"
    private let transfers = FileTransfers(nodes: [NodeAddress(host: "127.0.0.1", port: 1)], token: "t")

    deinit {
        unlink(path)
    }

    private static func little(_ number: Int, _ count: Int) -> [UInt8] {
        (0..<count).map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
    }

    /// A WAV file in mono with 8,000 samples a second.
    private static func wave(_ samples: [Int16], format: Int = 1, bits: Int = 16, length: Int? = nil) -> [UInt8] {
        let sound = samples.flatMap { little(Int($0), 2) }
        let head =
            Array("fmt ".utf8) + little(16, 4) + little(format, 2) + little(1, 2) + little(8000, 4) + little(16_000, 4)
            + little(2, 2) + little(bits, 2)
        // A chunk of odd length, with the byte that fills it up.
        let note = Array("LIST".utf8) + little(3, 4) + [1, 2, 3, 0]
        let body = Array("WAVE".utf8) + head + note + Array("data".utf8) + little(length ?? sound.count, 4) + sound
        return Array("RIFF".utf8) + little(body.count, 4) + body
    }

    private func voice(_ bytes: [UInt8]) async throws -> SharedFile.Voice {
        try Data(bytes).write(to: URL(fileURLWithPath: path))
        return try await transfers.voice(path)
    }

    @Test(arguments: [nil, 0, 0xFFFF_FFFF])
    func `a recording has a length and a wave form`(length: Int?) async throws {
        // A quiet second, then a loud one.
        let samples = (0..<16_000).map { index in
            let loudness: Int16 = index < 8000 ? 128 * 10 : .max
            return index % 2 == 0 ? loudness : -loudness
        }
        let voice = try await voice(Self.wave(samples, length: length))
        #expect(voice.milliseconds == 2000)
        #expect(voice.waveform == [UInt8](repeating: 10, count: 32) + [UInt8](repeating: 255, count: 32))
        #expect(voice.bars(columns: 4) == "▁▁██")
    }

    @Test func `a recording of few samples is measured too`() async throws {
        let voice = try await voice(Self.wave([.min]))
        #expect(voice.milliseconds == 0 && voice.waveform.count == 64 && voice.waveform.max() == 255)
    }

    @Test func `other files are no voice messages`() async throws {
        let whole = Self.wave([1, 2, 3])
        let others: [[UInt8]] = [
            [], Array("RIFF".utf8), Array(whole.prefix(30)), Array(whole.dropLast(6)), Self.wave([1], format: 7),
            Self.wave([1], bits: 24), Array("RIFX".utf8) + whole.dropFirst(4),
            Array(whole.prefix(12)) + Array("data".utf8) + [255, 255, 255, 127],
        ]
        for bytes in others {
            await #expect(throws: TransferFailure.notARecording(path: path)) { try await voice(bytes) }
        }
    }

    @Test func `a wave form of any length becomes a short text`() {
        func bars(_ waveform: [UInt8], _ columns: Int) -> String {
            SharedFile.Voice(milliseconds: 1, waveform: waveform).bars(columns: columns)
        }
        #expect(bars([], 8) == "" && bars([0, 255], 8) == "▁█")
        #expect(bars(Array(0...255), 8) == "▁▂▃▄▅▆▇█")
    }
}
