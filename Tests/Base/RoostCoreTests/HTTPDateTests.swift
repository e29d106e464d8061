import RoostCore
import Testing

@Suite struct HTTPDateTests {
    private static let dates: [(String, UInt64)] = [
        ("Wed, 31 Dec 1969 23:59:55 GMT", 0),
        ("Sun, 06 Nov 1994 08:49:37 GMT", 784_111_777),
        ("Tue, 29 Feb 2000 23:59:59 GMT", 951_868_799),
        ("Tue, 31 Dec 2024 23:59:59 GMT", 1_735_689_599),
        ("Mon, 01 Mar 2100 00:00:00 GMT", 4_107_542_400),
    ]

    @Test(arguments: dates)
    func `a date is read`(text: String, seconds: UInt64) {
        #expect(WallTime(httpDate: text)?.seconds == seconds)
    }

    @Test(arguments: [
        "", "120", "Mon, 29 Feb 2100 00:00:00 GMT", "Sun, 06 Nov 999999999 08:49:37 GMT",
        "Sun, 06 Nov 1994 24:49:37 GMT", "Sun, 06 Nov 1994 08:49:37 PST", "Sun, 06 Now 1994 08:49:37 GMT",
    ])
    func `other text is no date`(text: String) {
        #expect(WallTime(httpDate: text) == nil)
    }
}
