import Foundation
import HTTPTypes
import Hummingbird
import RoostCore
import RoostRegisters
import RoostTransport

/// `/v1/me/link`: a new device asks to be added to the device chain, and an old one answers.
struct LinkResources: ClientFeature {
    let access: AccountAccess
    let keys: KeyAccess

    struct Link: ResponseEncodable {
        let device: String
        let keys: Data
        let request: Data
        /// Absent until an old device has added the new one.
        let answer: Data?
    }

    /// A request with `keys` and `request`, or an answer with `device` and `answer`.
    struct NewLink: Decodable {
        var keys: Data?
        var request: Data?
        var device: String?
        var answer: Data?
    }

    var routes: [Route] { [Route("/v1/me/link", [(.get, read), (.put, put)])] }

    /// `GET /v1/me/link`
    func read(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        // The new device asks every two seconds.
        try access.limits.take(.mailbox, .account(caller.name))
        // A device can be added only once, and may be away when that happens.
        guard let link = try await keys.keys(of: caller.name)?.link,
            WallClock.now < link.endsAt || link.device == caller.device && link.answer != nil
        else { throw Denial.noLink }
        let answer = Link(
            device: String(link.device), keys: Data(link.keys), request: Data(link.request),
            answer: link.answer.map { Data($0) })
        return try answer.response(from: request, context: context)
    }

    /// `PUT /v1/me/link`
    func put(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let body = try await RequestBody.decode(NewLink.self, request, context)
        switch (body.keys, body.request, body.device.flatMap { DeviceID($0) }, body.answer) {
        case (let keys?, let tag?, nil, nil):
            try await ask(Array(keys), Array(tag), caller)
        case (nil, nil, let device?, let tag?):
            try await answer(device, Array(tag), caller)
        default:
            throw Denial.badRequest("send either keys and request, or device and answer")
        }
        return Response(status: .noContent)
    }

    private func ask(_ keys: [UInt8], _ tag: [UInt8], _ caller: AccountAccess.Caller) async throws(Denial) {
        let end = WallClock.now + Limits.linkDuration
        guard let link = DeviceLink(device: caller.device, keys: keys, request: tag, endsAt: end) else {
            throw .badKeys("keys has \(DeviceLink.keysByteCount) bytes, and request \(DeviceLink.tagByteCount)")
        }
        guard try await self.keys.keysToChange(of: caller.name) != nil else { throw .noKeys }
        try await self.keys.change(caller.name, .ask(link))
    }

    private func answer(_ device: DeviceID, _ tag: [UInt8], _ caller: AccountAccess.Caller) async throws(Denial) {
        guard tag.count == DeviceLink.tagByteCount else {
            throw .badKeys("answer has \(DeviceLink.tagByteCount) bytes")
        }
        try caller.linked(in: await keys.keysToChange(of: caller.name))
        try await keys.change(caller.name, .answer(device, tag))
    }
}
