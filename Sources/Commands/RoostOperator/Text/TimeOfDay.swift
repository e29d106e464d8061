import Foundation

/// Times of day as people read them.
public enum TimeOfDay {
    /// Like `15:58`. Always 24 hours: a server often has a locale of 12, and there `03:58` is night and afternoon.
    public static func text(_ date: Date, in timeZone: TimeZone = .current) -> String {
        date.formatted(
            Date.VerbatimFormatStyle(
                format: "\(hour: .twoDigits(clock: .twentyFourHour, hourCycle: .zeroBased)):\(minute: .twoDigits)",
                timeZone: timeZone, calendar: Calendar(identifier: .gregorian)))
    }
}
