import Foundation
import RoostCore

/// What a device remembers of its own backup. If it is lost, the next backup uploads all parts again.
struct BackupState: Codable {
    static let name = "backup"
    /// The setting with the id of the code that the person has made, used or confirmed here.
    static let knownCodeName: String = "knownCode"

    /// The id and the prekey of the code for which the head was encrypted.
    var code: String?
    var prekey: Data?
    var head: String?
    /// The hash of the head without its time.
    var digest: Data?
    /// By the hash of the plaintext.
    var parts: [String: BackupFormat.Part] = [:]
    var attachments: Set<String> = []
    /// The attachments that the nodes lack, or have no room for.
    var leftOut: Set<String> = []
    /// Those of them that this device or the nodes had. Those that are not in `attachments` wait for the next round.
    var unsaved: Set<String>?
    var savedAtMs: Int64?
    /// When the nodes last confirmed all files.
    var checkedAtMs: Int64 = 0
    /// The regions that the service had then.
    var regions: [String]?
    /// The devices whose backups a recovery has brought here.
    var absorbed: [String] = []
    var apps: [String: Data] = [:]

    /// Whether another round is due without a change. After one in which all uploads were refused, it is not.
    func goesOn(after before: BackupState) -> Bool {
        unsaved?.isSubset(of: attachments) == false && attachments != before.attachments
    }
}

/// When the client saves its backup by itself.
struct BackupSchedule {
    var isRunning = false
    var dueAt = Instant.zero + .seconds(10)
    /// SQLite's count of changed rows at the start of the last backup, and that backup's own.
    var changes: Int?
    /// The code of which a notice has told since the client was opened.
    var toldCode: UInt64?
}

/// The answer to `GET /v1/me/backup`.
struct BackupListing: Decodable {
    struct Backup: Decodable {
        let device: String
        let code: String
        let head: String
    }

    let prekey: Data?
    let backups: [Backup]
    let files: [String]
    let bytes: Int
    let bytesMax: Int
    let regions: [String]?
}

extension RoostClient {
    /// The state of this device's backup.
    public struct BackupStatus: Equatable, Sendable {
        /// Whether the account has a recovery code. Without one, nothing is saved.
        public let hasCode: Bool
        /// When this device last saved a change for that code.
        public let savedAt: Date?
        /// The size of the backups of all devices.
        public let bytes: Int
        /// The limit of that size.
        public let bytesMax: Int
        /// How many files of messages had expired, or did not fit.
        public let filesLeftOut: Int
        /// The code's id, while this device saves nothing until ``RoostClient/confirmRecoveryCode(_:)``.
        public let unconfirmedCode: Device.ID?
    }

    /// What a recovery has brought back.
    public struct Recovery: Equatable, Sendable {
        /// The time of the latest backup; `nil` if the server has none. Show it: the server could withhold a later one.
        public let savedAt: Date?
        /// The number of messages in the backups. After a take-over: of those that were added.
        public let messages: Int
        /// Whether damaged parts were left out.
        public let isDamaged: Bool
        /// The devices whose backups were selected, but need another code.
        public let unopened: [Device.ID]
        /// The most files that one of the backups lacks, by its own count. Tell the person: they may be lost.
        public let unsavedFiles: Int
    }
}

extension RoostClient.Failure {
    /// Nothing was saved: see ``RoostClient/confirmRecoveryCode(_:)``.
    public static let codeUnconfirmed: Self = .refused(
        code: "CODE_UNCONFIRMED",
        text: "another device has made the recovery code: this one saves nothing until you confirm that it is yours")

    static let codeWithoutKey: Self = .invalid(
        reason: "your recovery code has ended or lacks its key: make a new code to save")

    /// Whether no backup is saved until the person has replaced the recovery code.
    package var needsNewCode: Bool {
        if case .refused("CODE_INCOMPLETE", _) = self { true } else { self == .codeWithoutKey }
    }
}
