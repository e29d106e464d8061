import Foundation
import RoostClient

extension SlashCommand {
    static var polls: [SlashCommand] {
        [
            SlashCommand("/poll TEXT | A | B", "ask a question with 2 to 10 options") { chat, arguments in
                let parts = try arguments.text().split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
                guard let question = parts.first else { throw arguments.misuse }
                try await chat.client.sendPoll(
                    question, options: Array(parts.dropFirst()), to: chat.currentConversation())
            },
            SlashCommand("/vote [#N] 1 2|off", "choose options of poll N, or of the last") { chat, arguments in
                var id: Int64? = try arguments.messageNumber()
                if id == nil {
                    let latest = try await chat.client.messages(in: chat.currentConversation(), limit: 200)
                    id = latest.last { $0.poll != nil }?.id
                }
                guard let id else { throw ChatFailure("there was no poll here lately") }
                var options: Set<Int> = []
                for word in try arguments.text().split(whereSeparator: { " ,".contains($0) }) where word != "off" {
                    guard let number = UInt8(word) else { throw arguments.misuse }
                    options.insert(Int(number) - 1)
                }
                try await chat.client.vote(for: options, in: id)
            },
        ]
    }
}

extension RoostClient.Poll {
    var words: String {
        let rows: [String] = options.enumerated().map { index, option in
            "\(index + 1). \(option.text) (\(option.voters.count))"
        }
        return "(poll, /vote for \(allowsSeveral ? "several" : "one")) \(question) \(rows.joined(separator: " | "))"
    }
}
