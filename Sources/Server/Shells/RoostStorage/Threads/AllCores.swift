import Dispatch
import Synchronization

extension Array where Element: Sendable {
    /// Transforms the elements on all cores. It blocks until all are done, so no event loop may call it.
    package func mapOnAllCores<Output: Sendable>(_ transform: @Sendable (Element) -> Output) -> [Output] {
        var elements = self
        return elements.updateOnAllCores { _, element in transform(element) }
    }

    /// Changes the elements in place on all cores, and returns the results in their order. It blocks too.
    package mutating func updateOnAllCores<Output: Sendable>(
        _ update: @Sendable (_ index: Int, inout Element) -> Output
    ) -> [Output] {
        let outputs = Mutex([Output?](repeating: nil, count: count))
        withUnsafeMutableBufferPointer { buffer in
            // Each element is accessed by one thread only.
            nonisolated(unsafe) let elements = buffer
            DispatchQueue.concurrentPerform(iterations: elements.count) { index in
                let output = update(index, &elements[index])
                outputs.withLock { $0[index] = .some(output) }
            }
        }
        return outputs.withLock { $0 }.compactMap { $0 }
    }
}
