import Foundation
import RoostClient

/// Robin, who greets the person at the browser and answers them.
///
/// A message cannot be encrypted before its reader has keys. So Robin stays connected, and writes as soon as the
/// guest's first device has published them.
struct DemoHost {
    let client: RoostClient
    let guest: String

    private static let greeting = [
        "Welcome to Roost! I am Robin, a small program that ./cluster/up has started.",
        "Your device has just made its keys, and I have encrypted this message for them. The nodes cannot read it.",
        "Write something, or send a photo. I will answer.",
    ]

    private static let answers = [
        "Got it! One tick means that a message is on the disks of the nodes. Two mean that I have it.",
        "Try ./cluster/kill with the name of another node, and write again. Two nodes of three are enough.",
        "To be sure that nobody is between us, compare our safety number. Write “safety”, and I tell you mine.",
        "To talk to somebody smarter, create a second account in a private window, or with roost chat.",
    ]

    func run() async throws {
        if await client.state == .loggedOut {
            let suffix = String(UInt32.random(in: 0...0xFF_FFFF), radix: 36)
            try await client.register(name: "robin-\(suffix)", password: UUID().uuidString)
            try await client.setDisplayName("Robin")
        }
        try await client.watch([guest])
        var greeter = Task { try await greet() }
        defer { greeter.cancel() }
        for await event in client.events {
            switch event {
            case .presence(guest, .online):
                greeter.cancel()
                _ = await greeter.result
                greeter = Task { try await greet() }
            case .message(let message) where message.isUnread:
                do { try await answer(message) } catch { Output.warning("cannot answer \(message.author): \(error)") }
            case .connection(.stopped): try await client.failIfStopped()
            default: break
            }
        }
    }

    /// Looks for the guest's keys, often at first: a new device publishes them just after it has connected.
    private func greet() async throws {
        guard try await !client.messages(in: guest).contains(where: \.isOwn) else { return }
        var pause = Duration.milliseconds(100)
        while await !guestHasKeys() {
            try await Task.sleep(for: pause)
            pause = min(pause * 1.3, .seconds(10))
        }
        for text in Self.greeting { try await client.send(text, to: guest) }
    }

    private func guestHasKeys() async -> Bool {
        do {
            return try await client.hasKeys(guest)
        } catch {
            // The nodes may be restarting.
            return false
        }
    }

    private func answer(_ message: RoostClient.Message) async throws {
        let other = message.conversation
        try await client.markRead(other, upTo: message.id)
        let text: String
        switch message.body {
        case .file(let file):
            try await client.react(to: message.id, with: "❤️")
            text = "Thank you for \(file.safeName). The nodes know neither its content nor its name."
        case .text(let question) where question.lowercased().contains("safety"):
            text = "I see \(try await client.safetyNumber(with: message.author)). With people, compare it in person."
        case .text:
            let answered = try await client.messages(in: other, limit: 1000).count { Self.answers.contains($0.text) }
            text = Self.answers[answered % Self.answers.count]
        default: return
        }
        try await client.typing(in: other)
        try await Task.sleep(for: .milliseconds(700))
        try await client.send(text, to: other, replyingTo: message.id)
    }
}
