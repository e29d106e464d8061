extension WallTime {
    private static let months: [Substring] = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")

    /// Reads a date such as `Sat, 03 Jan 1970 08:49:37 GMT`, the only form that a server may send (RFC 9110, section
    /// 5.6.7). A date outside the range of this type becomes the nearest one inside.
    public init?(httpDate text: String) {
        guard text.utf8.count < 40 else { return nil }
        let words: [Substring] = text.split { $0 == " " || $0 == ":" }
        func number(_ index: Int, in range: ClosedRange<Int>) -> Int? {
            Int(words[index]).flatMap { range.contains($0) ? $0 : nil }
        }
        guard words.count == 8, words[7] == "GMT" || words[7] == "UTC",
            let month = WallTime.months.firstIndex(of: words[2]), let year = number(3, in: 1...9999)
        else { return nil }
        func leapDays(upTo year: Int) -> Int { year / 4 - year / 100 + year / 400 }
        let february: Int = 28 + leapDays(upTo: year) - leapDays(upTo: year - 1)
        let lengths: [Int] = [31, february, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31]
        guard let day = number(1, in: 1...lengths[month]), let hour = number(4, in: 0...23),
            let minute = number(5, in: 0...59), let second = number(6, in: 0...60)
        else { return nil }
        let newYear: Int = (year - 1970) * 365 + leapDays(upTo: year - 1) - leapDays(upTo: 1969)
        let days: Int = lengths[..<month].reduce(newYear + day - 1, +)
        let minutes: Int = (days * 24 + hour) * 60 + minute
        let seconds: Int = minutes * 60 + second
        self.init(clamping: max(0, seconds) * 1000)
    }
}
