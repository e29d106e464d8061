import ArgumentParser
import Foundation
import RoostClient
import RoostTyping

/// The options that `roost chat`, `roost send` and `roost listen` share.
struct ClientOptions: ParsableArguments {
    @Option(
        help: """
            URL of a node, or several separated by commas. If one fails, the next is tried. (default: those of the \
            last time, or \(DeviceDirectory.defaultNode))
            """)
    var node: String?

    @Option(help: "Your password, needed once per device. (default: ROOST_PASSWORD, or a prompt)")
    var password: String?

    @Flag(help: "Create the account, unless this device is logged in already.")
    var register = false

    @Option(
        help: ArgumentHelp("Create the account with this invitation, at the node that it names.", valueName: "link"),
        transform: Typed.linkOrText)
    var invitation: String?

    @Option(help: "Number of a device to log out, if you have too many.")
    var replace: UInt64?

    /// The help for `--user`.
    static var userHelp: ArgumentHelp { "Your user name. (default: ROOST_USER, or the only account on this machine)" }

    func directory(of user: String?) async throws -> DeviceDirectory {
        let node: String? = self.node ?? invitation.flatMap(RoostClient.node(ofLink:))
        let name = (user ?? ProcessInfo.processInfo.environment["ROOST_USER"])?.trimmingCharacters(in: .whitespaces)
        return try await DeviceDirectory.find(
            user: name.map(Typed.nameOrText),
            nodes: node?.split { $0 == "," || $0 == ";" || $0.isWhitespace }.map(String.init))
    }

    /// Opens the client, and logs in if necessary. Returns `nil` if another process has opened it.
    private func openIfFree(_ directory: DeviceDirectory, needsKeys: Bool) async throws -> RoostClient? {
        guard let client = try await directory.openIfFree() else { return nil }
        do {
            try await prepare(client, in: directory, needsKeys: needsKeys)
        } catch {
            await client.close()
            throw error
        }
        return client
    }

    /// Logs a client in that was just opened, if necessary.
    ///
    /// A command that `needsKeys` cannot link a device. It logs a new one out again that would need that: a job that
    /// loses its directory would otherwise fill the account.
    func prepare(_ client: RoostClient, in directory: DeviceDirectory, needsKeys: Bool) async throws {
        try await directory.importFormerState(into: client)
        if await client.state == .loggedOut {
            // A logout deletes the history.
            let isNew: Bool = try await client.messages(in: nil, limit: 1).isEmpty && !directory.wasLoggedIn
            try await logIn(client, directory)
            if needsKeys, isNew, await client.state == .needsLink { try await undoLogin(client, directory) }
        }
        try directory.remember()
    }

    private func undoLogin(_ client: RoostClient, _ directory: DeviceDirectory) async throws {
        do {
            try await client.logOut()
        } catch {
            return Output.warning("the new device stays logged in, although it cannot be used: \(error)")
        }
        throw ChatFailure(
            "this device is not linked to the account, so it has logged out again. Keep \(directory.url.path) of the "
                + "first login between runs, as a volume or a cache. Or link this device once: `roost chat` shows how")
    }

    /// Runs a command that keeps the client for long. Meanwhile it also sends the messages of `roost send`.
    func serve(
        _ user: String?, needsKeys: Bool = false, _ body: @Sendable (RoostClient, _ user: String) async throws -> Void
    ) async throws {
        let directory = try await directory(of: user)
        try FileManager.default.createDirectory(
            at: directory.url, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        let resident = try FileLock(FileLock.ofResident(in: directory.url))
        defer { resident.release() }
        var isResident = false
        // A `roost send` gives the keys up when it sees the lock, unless it is logging in.
        for attempt in 0..<300 where isResident || attempt < 30 {
            isResident = isResident || resident.takeIfFree()
            guard isResident, let client = try await openIfFree(directory, needsKeys: needsKeys) else {
                try await Task.sleep(for: .milliseconds(100))
                continue
            }
            let goesOn = try await client.closing {
                let worker = SpoolWorker(client, in: directory.url)
                let working = Task { try await worker.run() }
                defer { working.cancel() }
                try await body(client, directory.user)
                working.cancel()
                _ = await working.result
                try await client.settleTransfers()
                await client.backUpBeforeExit()
                return try await KeptWork(client: client, worker: worker).isLeftOver()
            }
            resident.release()
            if goesOn { SendKeptCommand.start(in: directory) }
            return
        }
        throw ChatFailure(
            "another roost chat, listen, send or bot serve of \(directory.user) is running here: quit it first")
    }

    private func logIn(_ client: RoostClient, _ directory: DeviceDirectory) async throws {
        let user = directory.user
        for notice in try await client.notices() where notice.isAboutLogin {
            Output.warning("\(notice)")
            if case .loggedOut = notice {
                Output.warning(
                    "If you did not expect that, somebody may have your account: run roost recovery use, or ask the"
                        + " operators to take it back. A backup that a thief has removed lasts 14 days.")
            }
            try await client.dismiss(notice)
        }
        let password = try Password.find(password, prompt: "Password of \(user): ")
        let name = "Terminal"
        do {
            if register || invitation != nil, !directory.wasLoggedIn {
                try await client.register(name: user, password: password, deviceName: name, invitation: invitation)
            } else {
                try await client.logIn(name: user, password: password, deviceName: name, replacing: replace)
            }
        } catch {
            switch error {
            case .refused("INVITATION_NEEDED", _):
                throw ChatFailure("this server needs an invitation: add --invitation and its link")
            case .nameTaken where invitation != nil:
                throw ChatFailure("\(user) is taken: choose another name, or log in without --invitation")
            case .nameTaken: throw ChatFailure("\(user) already has an account: to log in, leave out --register")
            case .wrongCredentials where directory.wasLoggedIn:
                throw ChatFailure(
                    "\(error). This device was logged in as \(user) before, so it creates no account of that name. If "
                        + "the account is gone, move \(directory.url.path) with its history to another folder, and "
                        + "register again")
            case .otherAccount(user):
                throw ChatFailure(
                    "\(directory.url.path) has the history of an earlier account with the name \(user). Delete it or "
                        + "move it to another folder, and log in again")
            case .wrongCredentials where !register: throw ChatFailure("\(error): to create the account, add --register")
            case .tooManyDevices(let devices) where devices.contains(where: \.isLinked):
                throw ChatFailure("\(error). Add --replace and its number. Only the linked ones have the keys")
            case .tooManyDevices: throw ChatFailure("\(error). Add --replace and its number")
            default: throw error
            }
        }
    }
}

extension DeviceDirectory {
    /// Returns `nil` if another process has opened the client.
    func openIfFree() async throws -> RoostClient? {
        do {
            return try await RoostClient.open(directory: url, nodes: nodes)
        } catch RoostClient.Failure.directoryInUse {
            return nil
        }
    }
}

extension RoostClient {
    /// Throws if the client has given up. An event that says so may be from before the login.
    func failIfStopped() throws {
        guard case .stopped(let reason) = connection else { return }
        throw ChatFailure(try notices().last(where: \.isAboutLogin)?.description ?? reason)
    }

    /// The lines that follow the notice of a new identity, if its name was given out again.
    func warningOfNewHolder(after notice: Notice) async -> [String] {
        guard case .newIdentity(let user, _) = notice else { return [] }
        do {
            let answer: Date?? = try await withTimeout(.seconds(5)) { try await self.releaseDate(ofName: user) }
            guard let answer else { throw ChatFailure("no node has answered") }
            guard let date = answer else { return [] }
            return [
                "The account \(user) was deleted, and the name was given out again (\(date.words)).",
                "This may be another person.",
            ]
        } catch {
            return ["cannot check whether the name \(user) went to another person: \(error)"]
        }
    }

    /// Closes the client after `body`, however that ends.
    nonisolated func closing<Value>(_ body: () async throws -> Value) async throws -> Value {
        do {
            let value = try await body()
            await close()
            return value
        } catch {
            await close()
            throw error
        }
    }
}

extension RoostClient.Notice {
    /// Whether it says why the person must log in again.
    var isAboutLogin: Bool {
        switch self {
        case .loggedOut, .databaseLost: true
        default: false
        }
    }
}
