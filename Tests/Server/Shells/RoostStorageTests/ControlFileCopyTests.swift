import Foundation
import RoostCore
import RoostLog
import RoostStorage
import Testing

@Suite(Blocking()) struct ControlFileCopyTests {
    private let scratch: ScratchDirectory

    /// Leaves the first start and ring in `old`, and the second in `data`.
    init() throws {
        scratch = try ScratchDirectory()
        for ring: UInt8 in [1, 2] {
            let directory = try DataDirectory.open(scratch.data)
            try directory.write("ring", [ring])
            directory.close()
            if ring == 1 { try scratch.copy(to: "old") }
        }
    }

    private func spoil(_ name: String, _ harm: Harm) throws {
        guard harm == .olderCopy else { return try harm.apply(to: "\(scratch.data)/\(name)", at: 12) }
        try scratch.write(try scratch.bytes("\(scratch.path)/old/\(name)"), to: "\(scratch.data)/\(name)")
    }

    @Test(arguments: ["ring", "identity"], Harm.allCases)
    func `a start heals either file from the other`(name: String, harm: Harm) throws {
        for (file, boot) in [(name, 3), (name + ".copy", 4), (name, 5)] as [(String, BootCounter)] {
            try spoil(file, harm)
            #expect(try DataDirectory.read("ring", in: scratch.data) == [2])
            let directory = try DataDirectory.open(scratch.data)
            #expect(directory.boot == boot)
            directory.close()
        }
    }

    @Test(arguments: Harm.allCases) func `a check heals even both files`(harm: Harm) throws {
        let log = try OpenLog(scratch.data)
        for name in ["ring", "ring.copy", "identity", "identity.copy"] { try spoil(name, harm) }
        log.check()
        log.close()
        #expect(try DataDirectory.read("ring", in: scratch.data) == [2])
        #expect(try DataDirectory.open(scratch.data).boot == 4)
    }

    @Test(arguments: [Harm.flip, .removal])
    func `after a release without copies, an outdated copy never stands in for the ring`(harm: Harm) throws {
        for name in ["ring.copy", "identity.copy"] { try spoil(name, .olderCopy) }
        #expect(try DataDirectory.read("ring", in: scratch.data) == [2])
        try spoil("ring", harm)
        let error = StorageError.controlFileDamaged(path: scratch.data + "/ring")
        #expect(throws: error) { try DataDirectory.read("ring", in: scratch.data) }
    }
}
