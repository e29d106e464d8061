extension RoostClient {
    /// A question with options. It travels as a text and its votes as reactions, so that every release can take part.
    public struct Poll: Equatable, Sendable {
        /// One possible answer.
        public struct Option: Equatable, Sendable {
            /// The answer.
            public let text: String
            /// The names of the people who have chosen it, sorted.
            public let voters: [String]
        }

        /// The question.
        public let question: String
        /// The 2 to 10 options.
        public let options: [Option]
        /// Whether a person can choose more than one option.
        public let allowsSeveral: Bool

        static let numbers: [String] = (1...9).map { "\($0)\u{FE0F}\u{20E3}" } + ["🔟"]
        private static let (signOfOne, signOfSeveral) = ("📊", "📊\u{2611}\u{FE0F}")

        /// Compares bytes: comparing a stranger's characters can take quadratic time.
        package init?(text: String, reactions: [String: String] = [:]) {
            guard text.utf8.starts(with: Poll.signOfOne.utf8) else { return nil }
            let lines = Array(text.utf8).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            func words(in line: ArraySlice<UInt8>, after sign: String) -> String? {
                let start = "\(sign) ".utf8
                guard line.starts(with: start), line.count > start.count else { return nil }
                return String(decoding: line.dropFirst(start.count), as: UTF8.self)
            }
            let allowsSeveral = text.utf8.starts(with: Poll.signOfSeveral.utf8)
            let texts: [String] = zip(lines.dropFirst(), Poll.numbers).compactMap { words(in: $0, after: $1) }
            guard texts.count >= 2, texts.count == lines.count - 1,
                let question = words(in: lines[0], after: allowsSeveral ? Poll.signOfSeveral : Poll.signOfOne)
            else { return nil }
            let votes: [String: [Int]] = reactions.mapValues { reaction in
                let chosen: [Int] = texts.indices.filter { reaction.utf8.contains(Poll.numbers[$0].utf8) }
                return allowsSeveral ? chosen : Array(chosen.prefix(1))
            }
            self.question = question
            self.allowsSeveral = allowsSeveral
            options = texts.enumerated().map { index, text in
                Option(text: text, voters: votes.filter { $0.value.contains(index) }.keys.sorted())
            }
        }

        package static func text(question: String, options: [String], allowsSeveral: Bool) -> String {
            let head = "\(allowsSeveral ? signOfSeveral : signOfOne) \(question)"
            return ([head] + zip(numbers, options).map { "\($0) \($1)" }).joined(separator: "\n")
        }
    }
}

extension RoostClient.Message {
    /// The poll with its votes, if the text is one.
    public var poll: RoostClient.Poll? {
        guard case .text(let text) = body else { return nil }
        return RoostClient.Poll(text: text, reactions: reactions)
    }
}
