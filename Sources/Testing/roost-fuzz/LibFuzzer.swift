#if ROOST_FUZZER
    import Foundation
    import RoostCore
    import RoostFuzzing

    /// libFuzzer, as included in the toolchain: <https://llvm.org/docs/LibFuzzer.html>.
    enum LibFuzzer {
        typealias Arguments = UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>

        private static let mutator = Command.target.map { Mutator($0, seeds: $0.seeds(of: Command.fixture)) }

        /// Runs until libFuzzer's options end the run, or an input crashes the process.
        static func run(_ options: [String]) -> Int32 {
            // The simulations must not count as the cost or the coverage of the first input.
            _ = mutator
            ResourceLimits.install()
            var count = Int32(options.count + 1)
            // To merge or minimize, libFuzzer passes its first argument to a shell.
            let command = CommandLine.arguments.prefix(3).map { "'\($0)'" }.joined(separator: " ")
            var pointers = ([command] + options).map { strdup($0) } + [nil]
            return pointers.withUnsafeMutableBufferPointer { buffer in
                guard var arguments = buffer.baseAddress else { return 64 }
                return runDriver(&count, &arguments) { data, size in
                    ResourceLimits.enforce { Command.run(Array(UnsafeBufferPointer(start: data, count: size))) }
                    return 0
                }
            }
        }

        static func mutate(_ data: UnsafeMutablePointer<UInt8>, _ size: Int, _ sizeMax: Int, _ seed: UInt32) -> Int {
            var random = SeededRandom(seed: UInt64(seed))
            let input = Array(UnsafeBufferPointer(start: data, count: size))
            let variant = mutator?.variant(of: input, using: &random) { bytes in
                let capacity = 2 * bytes.count + 16
                return Array(unsafeUninitializedCapacity: capacity) { buffer, count in
                    _ = buffer.initialize(fromContentsOf: bytes)
                    count = buffer.baseAddress.map { mutateByLibrary($0, bytes.count, capacity) } ?? 0
                }
            }
            guard let variant, (1...sizeMax).contains(variant.count) else {
                return mutateByLibrary(data, size, sizeMax)
            }
            data.update(from: variant, count: variant.count)
            return variant.count
        }
    }

    @_silgen_name("LLVMFuzzerRunDriver")
    private func runDriver(
        _ count: UnsafeMutablePointer<Int32>, _ arguments: UnsafeMutablePointer<LibFuzzer.Arguments>,
        _ test: @convention(c) (UnsafePointer<UInt8>?, Int) -> Int32
    ) -> Int32

    @_silgen_name("LLVMFuzzerMutate")
    private func mutateByLibrary(_ data: UnsafeMutablePointer<UInt8>, _ size: Int, _ sizeMax: Int) -> Int

    /// libFuzzer finds this function by its name.
    @_cdecl("LLVMFuzzerCustomMutator")
    func customMutator(_ data: UnsafeMutablePointer<UInt8>, _ size: Int, _ sizeMax: Int, _ seed: UInt32) -> Int {
        LibFuzzer.mutate(data, size, sizeMax, seed)
    }
#endif
