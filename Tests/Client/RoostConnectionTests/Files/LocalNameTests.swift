import RoostConnection
import Testing

/// Tests that a sender cannot choose where a file goes.
@Suite struct LocalNameTests {
    @Test(arguments: [
        ("photo.jpg", "photo.jpg"), ("../../x", "x"), ("/etc/passwd", "passwd"), (#"..\..\x.exe"#, "x.exe"),
        ("..", "file"), (".", "file"), ("", "file"), ("/", "file"), ("a/", "a"), (".bashrc", "bashrc"),
        ("-rf", "rf"), ("  a b.txt", "a b.txt"), ("a\nb\u{1B}[2J.txt", "a_b_[2J.txt"), ("a\0b", "a_b"),
        ("cod\u{202E}gpj.exe", "cod_gpj.exe"), ("Übung 1.pdf", "Übung 1.pdf"), ("写真.png", "写真.png"),
        ("archive.tar.gz", "archive.tar.gz"), ("name.", "name."), (".jpg", "jpg"), ("/\u{301}..", "\u{301}.."),
        ("a/\u{301}b", "\u{301}b"), ("x\u{600}/..", "file"),
    ])
    func `a name is made safe`(given: String, safe: String) {
        #expect(LocalName(given).description == safe)
    }

    @Test func `a long name is cut and keeps its ending`() {
        for character in ["a", "é", "写", "👩‍🚀", "/\u{301}"] {
            let name = LocalName(String(repeating: character, count: 400) + ".jpeg")
            #expect(name.description.utf8.count <= LocalName.bytesMax)
            #expect(name.description.hasSuffix(".jpeg"))
            #expect(name.numbered(1000).utf8.count <= 255)
        }
    }

    @Test func `a taken name gets a number before its ending`() {
        let name = LocalName("photo.jpg")
        #expect([1, 2, 10].map(name.numbered) == ["photo.jpg", "photo (2).jpg", "photo (10).jpg"])
        #expect(LocalName("notes").numbered(2) == "notes (2)")
    }
}
