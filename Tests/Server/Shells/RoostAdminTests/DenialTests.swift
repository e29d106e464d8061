import HTTPTypes
import Hummingbird
import RoostAPI
import RoostAdmin
import Testing

struct DenialTests {
    @Test func `each of the two forms of JSON keeps its spelling of a slash`() {
        let (client, admin) = (Response(Denial.badRequest("/")), Response(Denial.badAdminRequest("/")))
        #expect([client.status, admin.status] == [.badRequest, .badRequest])
        #expect(client.body.contentLength == #"{"error":{"code":"BAD_REQUEST","text":"/"}}"#.utf8.count)
        #expect(admin.body.contentLength == #"{"error":{"code":"BAD_REQUEST","text":"\/"}}"#.utf8.count)
    }

    @Test func `between regions only an operator's denial keeps its code`() {
        #expect(Denial(any: Denial.badAdminRequest("no")) == .badAdminRequest("no"))
        #expect(Denial(any: Denial.badRequest("no")) == .retry("no"))
    }
}
