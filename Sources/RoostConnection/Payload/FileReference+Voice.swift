extension FileReference {
    /// The length and the wave form of a voice message, which apps show before the file is loaded.
    public struct Voice: Equatable, Sendable {
        /// The length in milliseconds.
        public var milliseconds: UInt32
        /// The loudness over time, 0 to 255, at most ``waveformBytesMax`` values.
        public var waveform: [UInt8]

        /// Creates the description of a voice message.
        public init(milliseconds: UInt32, waveform: [UInt8]) {
            self.milliseconds = milliseconds
            self.waveform = waveform
        }

        /// The wave form as text of at most `columns` characters, such as `▁▃▇▅▂`.
        public func bars(columns: Int) -> String {
            let bars = Array("▁▂▃▄▅▆▇█")
            let count = min(columns, waveform.count)
            return String(
                (0..<count).map { column in
                    let part = waveform[column * waveform.count / count..<(column + 1) * waveform.count / count]
                    return bars[Int(part.max() ?? 0) * bars.count / 256]
                })
        }
    }
}
