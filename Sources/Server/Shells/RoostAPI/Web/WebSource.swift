/// Makes scripts and style sheets smaller without parsing them.
enum WebSource {
    /// Removes indentation, JSDoc types, and comments that begin a line. Lines keep their numbers, for stack traces.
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
            if !code.starts(with: "//".utf8) { result += withoutTypes(code) }
            result.append(newline)
        }
        result.removeLast()
        return result
    }

    private static func withoutTypes(_ line: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        // The test of the first byte is many times faster than that of the whole text.
        let slashes: some Sequence<Int> = line.indices.lazy.filter { line[$0] == UInt8(ascii: "/") }
        guard let start = slashes.first(where: { line[$0...].starts(with: "/** @type ".utf8) }),
            let end = line[start...].indices.first(where: { line[$0...].starts(with: "*/ ".utf8) })
        else { return line }
        return line[..<start] + withoutTypes(line[(end + 3)...])
    }
}
