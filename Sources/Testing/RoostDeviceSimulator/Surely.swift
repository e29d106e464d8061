/// The result of a step that can fail only if the simulator itself is wrong.
func surely<Value>(file: StaticString = #fileID, line: UInt = #line, _ step: () throws -> Value?) -> Value {
    do {
        guard let value = try step() else { fatalError("a value is missing", file: file, line: line) }
        return value
    } catch {
        fatalError("\(error)", file: file, line: line)
    }
}
