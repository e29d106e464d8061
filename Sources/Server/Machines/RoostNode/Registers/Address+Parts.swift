import RoostCore

extension Address {
    /// The user of whom this is the part with that name; `nil` for any other address.
    func user(ofPart name: String) -> Address? {
        guard text.hasSuffix(name), case let user = whole, user.length + 1 + name.utf8.count == length else {
            return nil
        }
        return user.kind == .user ? user : nil
    }
}
