import RoostSettings
import Testing

@Suite struct OriginSettingTests {
    @Test(arguments: ["https://chat.example", "http://localhost:5173", "http://[::1]:80", "*"])
    func `an origin consists of a scheme and a host`(text: String) {
        #expect(AccessSettings.isOrigin(text))
    }

    @Test(arguments: [
        "chat.example", "https://", "https://chat.example/", "https://Chat.example", "ftp://a", "null", "",
    ])
    func `anything else is an invalid setting`(text: String) {
        #expect(!AccessSettings.isOrigin(text))
    }
}
