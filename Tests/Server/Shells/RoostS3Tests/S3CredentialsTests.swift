import RoostS3
import Testing

@Suite struct S3CredentialsTests {
    @Test func `a file counts with its default profile`() throws {
        let file = """
            # written by hand
            [backup]
            aws_access_key_id = OTHER
            [default]
            aws_access_key_id=KEY
            aws_secret_access_key = a+b/c==
            """
        #expect(try S3Credentials(file: file) == S3Credentials(keyID: "KEY", secret: "a+b/c=="))
        let plain = "aws_access_key_id = KEY\r\naws_secret_access_key = s\r\naws_session_token = t\r\n"
        #expect(try S3Credentials(file: plain) == S3Credentials(keyID: "KEY", secret: "s", sessionToken: "t"))
    }

    @Test func `missing keys are named`() {
        let first = #expect(throws: S3CredentialsMissing.self) { try S3Credentials(file: "[backup]\n") }
        #expect(first?.name == "aws_access_key_id")
        let second = #expect(throws: S3CredentialsMissing.self) {
            try S3Credentials(environment: ["AWS_ACCESS_KEY_ID": "KEY", "AWS_SECRET_ACCESS_KEY": ""])
        }
        #expect(second?.name == "aws_secret_access_key")
    }

    @Test func `no way of printing shows the secret`() {
        let keys = S3Credentials(keyID: "KEY", secret: "hush", sessionToken: "whisper")
        struct Holder { let keys: S3Credentials }
        var dumped = ""
        dump(Holder(keys: keys), to: &dumped)
        for text in ["\(keys)", "\([keys])", String(reflecting: Holder(keys: keys)), dumped] {
            #expect(text.contains("KEY") && !text.contains("hush") && !text.contains("whisper"), "\(text)")
        }
    }
}
