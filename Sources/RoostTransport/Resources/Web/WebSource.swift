/// Makes scripts and style sheets smaller without parsing them.
enum WebSource {
    /// Removes indentation, and comments that begin a line. Each line keeps its number, for stack traces.
    ///
    /// This would change a string that spans lines. `Tests/web/served.js` checks that the programs stay the same.
    static func withoutComments(_ source: [UInt8]) -> [UInt8] {
        let newline = UInt8(ascii: "\n")
        var isInComment = false
        var result: [UInt8] = []
        for line in source.split(separator: newline, omittingEmptySubsequences: false) {
            var code = line.drop { $0 == UInt8(ascii: " ") }
            if isInComment || code.starts(with: "/*".utf8) {
                let end = code.indices.dropFirst().first {
                    code[$0] == UInt8(ascii: "/") && code[$0 - 1] == UInt8(ascii: "*")
                }
                isInComment = end == nil
                code = end.map { code[($0 + 1)...] } ?? []
            }
            if !code.starts(with: "//".utf8) { result += code }
            result.append(newline)
        }
        result.removeLast()
        return result
    }
}
