/// Why an operator's file, row or amount cannot be used.
public struct InputError: Error, CustomStringConvertible {
    /// The cause, and what to do.
    public let description: String

    init(_ description: String) {
        self.description = description
    }
}
