import Testing

/// Checks that pages keep no diary, and that comments and pages have lines of at most 120 characters.
@Suite struct ProseTests {
    /// The same column at which the formatter wraps code.
    static let columnsMax = 120

    @Test(arguments: Repository.pages)
    func `a page has no date, commit id or numbered decision`(path: String) throws {
        let prose = Prose(page: try Repository.text(path))
        for sign in Prose.Sign.allCases {
            for word in prose.words(with: sign) { Issue.record("\(path):\(word.line): \(word.text): \(sign.advice)") }
        }
    }

    @Test func `comments end at column 120`() {
        for file in Repository.sources + Repository.tests {
            let lines = Prose.lines(of: file.text)
            for line in file.code.comments.map(\.line) where ProseTests.isTooLong(lines[line - 1]) {
                Issue.record("\(file.path):\(line): wrap the comment at column \(ProseTests.columnsMax)")
            }
        }
        for (path, text) in Repository.scripts {
            for (index, line) in Prose.lines(of: text).enumerated()
            where ProseTests.isTooLong(line) && line.contains(/^\s*#/) {
                Issue.record("\(path):\(index + 1): wrap the comment at column \(ProseTests.columnsMax)")
            }
        }
    }

    @Test(arguments: Repository.pages)
    func `pages end at column 120`(path: String) throws {
        for (number, line) in Prose(page: try Repository.text(path)).lines
        where !line.hasPrefix("|") && ProseTests.isTooLong(line) {
            Issue.record("\(path):\(number): wrap the line at column \(ProseTests.columnsMax)")
        }
    }

    /// Links cannot be wrapped.
    private static func isTooLong(_ line: Substring) -> Bool {
        line.utf8.count > columnsMax && line.count > columnsMax && !line.contains("://")
    }

    @Test(arguments: [
        ("One run on 2026-12-25:", Prose.Sign.date), ("Measured in December 2026.", .date),
        ("No violation at `d621493`.", .commit), ("The format.\n\n| 79436a5-dirty |", .commit),
        ("It waits (Decision\n101).", .decision), ("```\n```\nSee decisions 3 and 4.", .decision),
    ])
    func `the rules find a diary`(page: String, sign: Prose.Sign) {
        #expect(Prose.Sign.allCases.filter { !Prose(page: page).words(with: $0).isEmpty } == [sign])
    }

    @Test(arguments: [
        "```\n2026-12-24 d621493\n```", "<!-- results -->\n2026-12-24 d621493\n<!-- /results -->",
        "| commit | log format |\n| d05c1f2b | 1 |", "The group `~5f0c2a91d3e4b687` has 1000000 defaced ed25519 keys.",
        "The decision takes 2 round trips.",
    ])
    func `the rules accept a description`(page: String) {
        for sign in Prose.Sign.allCases { #expect(Prose(page: page).words(with: sign).isEmpty) }
    }
}
