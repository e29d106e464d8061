import RoostNode
import Testing

@Suite("A session's privacy without a gateway")
struct SessionPrivacyTests {
    @Test func `a hint to hide counts at once, and only a read that began after it can undo it`() {
        var privacy = SessionPrivacy()
        let open: SessionPrivacy.Settings = privacy.settings
        var hidden: SessionPrivacy.Settings = open
        hidden.isOpen = false
        let reads: [Bool] = [privacy.hinted(hidden), privacy.hinted(hidden), privacy.read(open)]
        #expect(reads == [true, false, true])
        #expect(privacy.settings == hidden)
        _ = privacy.read(open)
        #expect(privacy.settings == open)
    }
}
