extension RoostClient {
    /// Asks a question with 2 to 10 options. ``Message/poll`` has the votes.
    @discardableResult
    public func sendPoll(
        _ question: String, options: [String], allowsSeveral: Bool = false, to conversation: String
    ) throws(Failure) -> Message {
        let text = Poll.text(question: question, options: options, allowsSeveral: allowsSeveral)
        guard Poll(text: text)?.options.count == options.count else {
            throw .invalid(reason: "a poll needs a question and 2 to 10 options, each of one line")
        }
        return try send(text, to: conversation)
    }

    /// Replaces this person's vote by these indices of ``Poll/options``. An empty set withdraws it.
    public func vote(for options: Set<Int>, in id: Message.ID) throws(Failure) {
        guard let poll = try message(id)?.poll else { throw .invalid(reason: "this message is not a poll") }
        guard options.isSubset(of: poll.options.indices), poll.allowsSeveral || options.count <= 1 else {
            throw .invalid(
                reason: "choose \(poll.allowsSeveral ? "among" : "one of") the \(poll.options.count) options")
        }
        try react(to: id, with: options.sorted().map { Poll.numbers[$0] }.joined())
    }
}
