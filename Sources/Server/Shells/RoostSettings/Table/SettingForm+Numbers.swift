import RoostCore

extension SettingForm where Value == Int {
    /// The unit of a time that is written without one, by its milliseconds.
    enum TimeUnit: Double {
        case milliseconds = 1
        case seconds = 1000
        case minutes = 60_000
        case days = 86_400_000
    }

    static func count(_ range: ClosedRange<Int>) -> Self { number(range, "a whole number") { _, _ in nil } }

    /// "Off" and "none" are refused: they could mean no limit, or no requests.
    static var rate: Self {
        number(0...RateSettings.most, "unlimited or a whole number", zero: "unlimited") { _, _ in nil }
    }

    static func percent(_ range: ClosedRange<Int>) -> Self {
        number(range, "a whole percentage") { quantity, _ in quantity.unit == "%" ? quantity.amount : nil }
    }

    static func time(_ range: ClosedRange<Int>, _ unit: TimeUnit, zero: String? = nil) -> Self {
        number(range, "a time in whole \(unit)", zero: zero) { quantity, _ in
            quantity.milliseconds.map { $0.rounded() / unit.rawValue }
        }
    }

    static func mebibytes(_ range: ClosedRange<Int>) -> Self {
        number(range, "a size such as 100M or 2G, in MiB") { quantity, _ in
            quantity.bytes.map { ($0 / 0x1p20).rounded(.down) }
        }
    }

    /// Bytes, or a share of the disk of the data directory.
    static var diskSpace: Self {
        number(0...Int.max, "a size such as 10G, or a share of the disk such as 5%") { quantity, settings in
            guard quantity.unit == "%", quantity.amount < 100 else { return quantity.bytes?.rounded() }
            return PlannedDirectory(settings.dataDirectory).diskBytes.map { ($0 * quantity.amount / 100).rounded() }
        }
    }

    /// Bytes, or a share of the memory that the system allows. A small number lacks its unit, and would close sign-up.
    static var memory: Self {
        let size: Self = number(0...Int.max, "a size of at least 1M, such as 2G, or a share such as 50%") {
            quantity, _ in
            guard quantity.unit == "%", quantity.amount <= 100 else { return quantity.bytes?.rounded() }
            return (Double(SystemMemory.limitBytes) * quantity.amount / 100).rounded()
        }
        return Self(
            rule: size.rule,
            parse: { text, settings in
                guard let bytes: Int = size.parse(text, settings), bytes == 0 || bytes >= 1 << 20 else { return nil }
                return bytes
            })
    }

    private static func number(
        _ range: ClosedRange<Int>, _ what: String, zero: String? = nil,
        convert: @escaping @Sendable (Quantity, NodeSettings) -> Double?
    ) -> Self {
        Self(
            rule: range.upperBound == .max ? what : "\(what) from \(range.lowerBound) to \(range.upperBound)",
            parse: { text, settings in
                let text = text.withoutOuterSpaces.lowercased().filter { $0 != "_" }
                if text == zero { return 0 }
                // In many countries 1.000 is a thousand.
                guard text.drop(while: { $0 != "." }).dropFirst().prefix(while: \.isNumber).count != 3 else {
                    return nil
                }
                // Helm writes large numbers as 1e+06.
                let amount: Double? = Double(text) ?? Quantity(text).flatMap { convert($0, settings) }
                let number: Int? = Int(text) ?? amount.flatMap { Int(exactly: $0) }
                return number.flatMap { range.contains($0) ? $0 : nil }
            })
    }
}
