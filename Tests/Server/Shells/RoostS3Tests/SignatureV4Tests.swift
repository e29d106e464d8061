import RoostS3
import Testing

/// The examples of "Signature Calculations for the Authorization Header" in the S3 API reference.
@Suite struct SignatureV4Tests {
    private static let host = "examplebucket.s3.amazonaws.com"
    /// Midnight of 24 May 2013.
    private let signer = SignatureV4(
        credentials: S3Credentials(keyID: "AKIAIOSFODNN7EXAMPLE", secret: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"),
        region: "us-east-1", atSeconds: 1_369_353_600)

    private func authorization(
        _ method: String, _ path: String, query: String = "", _ fields: [String: String] = [:],
        bodyHash: String = SignatureV4.emptyHash
    ) -> String {
        let all = ["Host": Self.host, "x-amz-date": signer.date, "x-amz-content-sha256": bodyHash]
        return signer.authorization(
            method: method, path: path, query: query, fields: all.merging(fields) { $1 }, bodyHash: bodyHash)
    }

    @Test func `reading a range`() {
        #expect(signer.date == "20130524T000000Z")
        #expect(
            authorization("GET", "/test.txt", ["Range": "bytes=0-9"])
                == "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request,"
                + "SignedHeaders=host;range;x-amz-content-sha256;x-amz-date,"
                + "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41")
    }

    @Test func `storing an object`() {
        let text = authorization(
            "PUT", "/test%24file.text",
            ["Date": "Fri, 24 May 2013 00:00:00 GMT", "x-amz-storage-class": "REDUCED_REDUNDANCY"],
            bodyHash: "44ce7dd67c959e0d3524ffac1771dfbba87d2b6b4b4e99e42034a8b803f8b072")
        #expect(text.hasSuffix("=98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd"))
    }

    @Test func `queries with and without a value`() {
        #expect(
            authorization("GET", "/", query: "lifecycle=")
                .hasSuffix("=fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"))
        #expect(
            authorization("GET", "/", query: "max-keys=2&prefix=J")
                .hasSuffix("=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"))
    }
}
