import RoostCore
import RoostMedia
import Testing

/// Tests the holds of profiles and groups that show a file as their picture.
@Suite struct AvatarHoldTests {
    @Test func `a picture outlives the upload, and its account cannot delete it while it is shown`() throws {
        let (ada, group) = (Address(user("ada")), Address(group: 7))
        var file = StoredFile(length: 3, digests: [UInt8](repeating: 1, count: 32), holds: [])
        file.keep(by: user("ada"), until: 100, at: 1)
        #expect(file.avatarOwners(endingBefore: .highest) == [])
        file.keep(asAvatarOf: ada, until: 200, at: 2)
        file.keep(asAvatarOf: group, until: 300, at: 2)
        let isDeleted = file.delete(by: user("ada"), at: 3)
        #expect(isDeleted && file.keptUntil == 300)
        #expect(file.avatarOwners(endingBefore: 201) == [ada])
        #expect(file.avatarOwners(endingBefore: 301) == [ada, group])
        #expect(try StoredFile(decoding: file.encode()) == file)
        file.keep(asAvatarOf: ada, until: 400, at: 4)
        #expect(file.avatarOwners(endingBefore: 301) == [group])
    }
}
