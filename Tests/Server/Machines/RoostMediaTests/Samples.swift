import RoostCore
import RoostFiles
import RoostMedia

/// A name that is known to be valid.
func user(_ text: String) -> UserName {
    guard let name = UserName(text) else { preconditionFailure("\(text) is no name") }
    return name
}

/// The id of a file with these bytes.
func file(_ bytes: [UInt8]) -> FileID {
    var hasher = FileHasher()
    hasher.update(bytes)
    return hasher.id()
}

func token(_ number: UInt64, of file: FileID = file([1])) -> UploadToken {
    UploadToken(file: file, secret: UniqueID(high: number, low: ~number))
}

func terms(_ length: Int = 100, by account: String = "alice", begun: WallTime = 1000) -> UploadTerms {
    UploadTerms(account: user(account), length: length, begunAt: begun, keptUntil: begun + .seconds(5))
}
