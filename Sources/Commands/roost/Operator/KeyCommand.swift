import ArgumentParser
import RoostCore
import RoostOperator
import RoostStorage

/// `roost key`
struct KeyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "key",
        abstract: "Create and change the files for --cluster-key and --data-key.",
        discussion: """
            A node encrypts with the active key of a file and accepts all of its keys. It notices a change within a \
            second. To replace a key without a stop:

              roost key add FILE
              roost key use FILE NEW_ID
              roost key remove FILE OLD_ID

            After each step, copy the file to every node that uses it, and check `roost status`.
            """,
        subcommands: [New.self, Show.self, Add.self, Use.self, Remove.self])

    struct Options: ParsableArguments {
        @Argument(help: "The key file.")
        var file: String
        @Flag(help: "Print JSON.")
        var json = false

        func key(_ id: String, in keyring: Keyring) throws -> MasterKey {
            guard let key = keyring.keys.first(where: { "\($0.id)" == id }) else {
                throw KeyFile(file).failure("it has no key \(id). To list its keys, run: roost key show \(file)")
            }
            return key
        }

        func save(_ keys: [MasterKey], advice: String) throws {
            let keyring = try Keyring(keys)
            try KeyFile(file).replace(with: keyring)
            try show(keyring, advice: advice)
        }

        func show(_ keyring: Keyring, advice: String? = nil) throws {
            guard !json else { return print(try JSONLine.text("keys", keyring.keys.map { "\($0.id)" })) }
            for key in keyring.keys { print("\(key.id)  \(key == keyring.active ? "active" : "accepted")") }
            if let advice { print(advice) }
        }
    }

    struct New: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "new", abstract: "Create a file with a random key.")
        @OptionGroup var options: Options

        func run() throws {
            let keyring = Keyring(randomKey())
            try KeyFile(options.file).create(keyring)
            try options.show(keyring, advice: "Created \(options.file). Keep a copy in a safe place.")
        }
    }

    struct Show: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show", abstract: "List the ids of a file's keys, the active one first.")
        @OptionGroup var options: Options

        func run() throws {
            try options.show(KeyFile(options.file).keyring())
        }
    }

    struct Add: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add", abstract: "Add a random key, which is not active yet.")
        @OptionGroup var options: Options
        @Option(help: ArgumentHelp("Add the active key of this file instead, as regions need.", valueName: "file"))
        var from: String?

        func run() throws {
            let key: MasterKey = try from.map { try KeyFile($0).keyring().active } ?? randomKey()
            let keys: [MasterKey] = try KeyFile(options.file).keyring().keys
            try options.save(
                keys.contains(key) ? keys : keys + [key],
                advice: "Copy the file to every node that uses it, then run: roost key use \(options.file) \(key.id)")
        }
    }

    struct Use: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "use", abstract: "Make a key the active one.")
        @OptionGroup var options: Options
        @Argument(help: "The id of the key.")
        var id: String

        func run() throws {
            let keyring = try KeyFile(options.file).keyring()
            let key = try options.key(id, in: keyring)
            guard key != keyring.active else { return try options.show(keyring) }
            try options.save(
                [key] + keyring.keys.filter { $0 != key },
                advice: """
                    Copy the file to every node that uses it. When roost status shows that no node uses the old key, \
                    run: roost key remove \(options.file) \(keyring.active.id)
                    """)
        }
    }

    struct Remove: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove", abstract: "Remove a key that is not active.",
            discussion: "The key moves to FILE.ID.removed, because data that it has encrypted is lost without it.")
        @OptionGroup var options: Options
        @Argument(help: "The id of the key.")
        var id: String

        func run() throws {
            let keyring = try KeyFile(options.file).keyring()
            let key = try options.key(id, in: keyring)
            guard key != keyring.active else {
                throw ValidationError("Key \(id) is active. First choose another one with roost key use.")
            }
            let copy = KeyFile("\(options.file).\(id).removed")
            if try !SystemFiles().exists(copy.path) || copy.keyring() != Keyring(key) { try copy.create(Keyring(key)) }
            try options.save(
                keyring.keys.filter { $0 != key },
                advice: """
                    Copy the file to every node that uses it. Delete \(copy.path) when no node and no backup needs \
                    the old key. To undo this step, append that file to \(options.file).
                    """)
        }
    }

    static func randomKey() -> MasterKey {
        var generator = SystemRandomNumberGenerator()
        return .random(using: &generator)
    }
}
