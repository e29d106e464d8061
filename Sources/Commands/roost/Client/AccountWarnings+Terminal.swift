import RoostClient

extension AccountWarning {
    /// The warning, and what to do.
    var lines: [String] {
        let removal: String = device.map { "/remove-device \($0)" } ?? "/devices, and /remove-device for each stranger"
        let rescue: String = "to keep the chats of lost devices: roost recovery take-over, with that code"
        return [description] + (endedCode == nil ? [] : [rescue]) + [
            "if that was not you: quit, and set a new password with roost recovery password",
            "then in roost chat: \(removal). Last: roost recovery new",
            "if a step is refused, ask the operators at once to take your account back",
        ]
    }
}

extension AccountWarnings {
    func printNew() async throws {
        for line in try await takeNew().flatMap(\.lines) { Output.warning(line) }
    }

    @MainActor
    func show(in chat: ChatSession) async throws {
        for try await warning in self where !chat.isQuitting {
            for line in warning.lines { chat.note(line) }
            try await dismiss(warning)
        }
    }
}
