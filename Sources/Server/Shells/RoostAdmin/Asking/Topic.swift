import Foundation
import NIOCore
import Synchronization

/// A kind of question that shells ask each other, through ``NodeQuestions`` or ``RegionCalls``. Other releases know its
/// name and its codings, so these never change.
package struct Topic<Question: Sendable, Answer: Sendable>: Sendable {
    package let name: String
    let question: Coding<Question>
    let answer: Coding<Answer>
    let timeout: TimeAmount

    package init(
        _ name: String, _ question: Coding<Question>, _ answer: Coding<Answer>, timeout: TimeAmount = .seconds(1)
    ) {
        (self.name, self.question, self.answer, self.timeout) = (name, question, answer, timeout)
    }
}

/// The bytes of a question or an answer.
package struct Coding<Value: Sendable>: Sendable {
    let encode: @Sendable (Value) throws -> [UInt8]
    let decode: @Sendable ([UInt8]) throws -> Value

    package init(
        encode: @escaping @Sendable (Value) throws -> [UInt8], decode: @escaping @Sendable ([UInt8]) throws -> Value
    ) {
        (self.encode, self.decode) = (encode, decode)
    }
}

extension Coding where Value: Codable {
    /// Fields are only added, as optionals.
    package static var json: Coding {
        Coding(
            encode: { Array(try JSONEncoder().encode($0)) },
            decode: { try JSONDecoder().decode(Value.self, from: Data($0)) })
    }
}

extension Coding<Void> {
    package static let nothing = Coding(encode: { [] }, decode: { _ in })
    package static let emptyObject = Coding(encode: { Array("{}".utf8) }, decode: { _ in })
}

extension Coding<Bool> {
    /// The byte 1 for true.
    package static func flag(no: [UInt8]) -> Coding { Coding(encode: { $0 ? [1] : no }, decode: { $0 == [1] }) }
}

extension Coding<[UInt8]> {
    package static let bytes = Coding(encode: { $0 }, decode: { $0 })
}

/// What answers each topic. Safe on any thread.
final class TopicHandlers: Sendable {
    typealias Handler = @Sendable ([UInt8]) async throws -> [UInt8]

    private let handlers = Mutex<[String: Handler]>([:])

    subscript(name: String) -> Handler? { handlers.withLock { $0[name] } }

    func add<Question, Answer>(
        _ topic: Topic<Question, Answer>, _ answer: @escaping @Sendable (Question) async throws -> Answer
    ) {
        let handler: Handler = { try topic.answer.encode(try await answer(try topic.question.decode($0))) }
        handlers.withLock { $0[topic.name] = handler }
    }
}
