import RoostCore
import RoostTyping

/// A list of users from a CSV file. Rows are counted from 1, with titles and empty rows.
public struct UserSheet: Sendable {
    /// The good rows.
    public private(set) var rows: [(number: Int, user: UserRow)] = []
    /// One sentence for each bad row.
    public private(set) var mistakes: [String] = []
    /// What was guessed or left out.
    public private(set) var notes: [String] = []

    /// The header must be among these first rows and characters.
    private static let headerRowsMax = 50
    private static let headerCharactersMax = 16 * 1024

    /// Reads a file. Throws if its rows or columns cannot be told apart.
    public init(_ bytes: [UInt8]) throws(InputError) {
        let (text, isGuessed) = try Spreadsheet.text(of: bytes)
        let (separator, index, columns) = try UserSheet.header(in: String(text.prefix(UserSheet.headerCharactersMax)))
        if let heading = columns.repeated { throw InputError("two columns are called “\(heading)”: remove one") }
        let (all, areAll) = Spreadsheet.rows(of: text, separator: separator)
        guard areAll else { throw UserSheet.wrongQuotes(inRow: all.count + 1) }
        if isGuessed { notes.append("the file is not UTF-8, so it is read as Windows-1252") }
        if !columns.ignored.isEmpty { notes.append("ignoring the columns \(columns.ignored.joined(separator: ", "))") }
        var firstRows: [String: Int] = [:]
        for (number, row) in zip(1..., all).dropFirst(index + 1)
        where row != columns.headings && !row.allSatisfy({ $0.allSatisfy(\.isWhitespace) }) {
            do throws(InputError) {
                let user = try UserRow(row, in: columns)
                let keys: [String] = [user.name, user.email, user.mobile].compactMap(\.self)
                for key in keys {
                    if let first = firstRows[key] { throw InputError("\(key) is in row \(first) already") }
                }
                for key in keys { firstRows[key] = number }
                rows.append((number, user))
            } catch {
                let name: UserName? = Typed.name(columns.cell(.user, of: row))
                mistakes.append("row \(number)\(name.map { " (\($0))" } ?? ""): \(error)")
            }
        }
    }

    /// The first of the rows with the most known headings. A title may be a heading too, such as `User`.
    private static func header(in start: String) throws(InputError) -> (Character, Int, UserColumns) {
        var best: (separator: Character, index: Int, columns: UserColumns)?
        var readable = 0
        for separator in Spreadsheet.separators(of: start) {
            let (rows, areAll) = Spreadsheet.rows(of: start, separator: separator)
            readable = max(readable, areAll ? .max : rows.count)
            for (index, row) in rows.prefix(headerRowsMax).enumerated() {
                guard let columns = UserColumns(row), columns.places.count > best?.columns.places.count ?? 0 else {
                    continue
                }
                best = (separator, index, columns)
            }
        }
        if let best { return best }
        guard readable >= headerRowsMax else { throw wrongQuotes(inRow: readable + 1) }
        throw InputError("no column is called “user”: begin with a row such as user,password,display name,email,mobile")
    }

    private static func wrongQuotes(inRow number: Int) -> InputError {
        InputError(
            "row \(number) has a stray quotation mark: put its cell into quotation marks, and double those inside")
    }
}
