import HTTPTypes
import Hummingbird
import RoostCore
import RoostPush
import RoostRegisters
import RoostTransport

/// `/v1/push/key` and `/v1/devices/{device}/push`: subscriptions to push notifications.
struct PushResources: ClientFeature {
    let access: AccountAccess
    let linked: LinkedDevices
    let provider: any PushProvider

    struct Key: ResponseEncodable {
        let key: String
        let services: [String]
    }

    /// A subscription without its keys.
    struct Subscribed: ResponseEncodable {
        let service: String
        var endpoint: String?
        var token: String?
    }

    struct NewSubscription: Decodable {
        struct Web: Decodable {
            let endpoint: String
            let p256dh: String
            let auth: String
        }

        struct Native: Decodable {
            let token: String
        }

        let webPush: Web?
        let apns: Native?
        let fcm: Native?
    }

    var routes: [Route] {
        [
            Route("/v1/push/key", [(.get, key)]),
            Route("/v1/devices/:device/push", [(.get, read), (.put, put), (.delete, remove)]),
        ]
    }

    /// `GET /v1/push/key`
    func key(_ request: Request, _ context: ResourceContext) async throws -> Response {
        _ = try await access.caller(of: request)
        let services = provider.services.filter { $0 != .webhook }.map(\.rawValue)
        let answer = Key(key: Base64URL.encode(try await provider.publicKey()), services: services)
        return try answer.response(from: request, context: context)
    }

    /// `GET /v1/devices/{device}/push`
    func read(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let (caller, device, tokenMark) = try await device(of: request, context)
        let address = SubscriptionList.address(of: Address(caller.name))
        let list = SubscriptionList(stored: try await access.registers.perform(.read(address)).value())
        guard let subscription = list.subscription(of: device, tokenMark: tokenMark) else {
            throw Denial(.missing, .noSubscription, "the device has no push subscription: subscribe again")
        }
        var answer = Subscribed(service: subscription.service.rawValue)
        switch subscription {
        case .webPush(let endpoint, _, _): answer.endpoint = endpoint.text
        case .apns(let token), .fcm(let token): answer.token = token
        }
        return try answer.response(from: request, context: context)
    }

    /// `PUT /v1/devices/{device}/push`
    func put(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let (caller, device, tokenMark) = try await device(of: request, context)
        // Otherwise a thief could leave an endpoint behind that outlives the removal of the stolen device.
        guard device == caller.device else { throw bad("a device can subscribe only for itself") }
        let subscription = try parse(await RequestBody.decode(NewSubscription.self, request, context))
        guard provider.services.contains(subscription.service) else {
            throw bad("this service is not set up: GET /v1/push/key lists the services")
        }
        guard subscription.isWellFormed else {
            let isWeb = subscription.service == .webPush
            throw bad(isWeb ? "p256dh has 65 bytes and auth 16, in base64url" : "this is not a token of the service")
        }
        if let objection = provider.objection(to: subscription) { throw bad(objection) }
        // Each device of the account can read a native token, so it proves nothing. A browser's keys are secret.
        let protected = subscription.service == .webPush ? [] : try await linked.all(of: caller.name)
        try await access.registers.updateSubscriptions(of: caller.name) { list in
            // A browser that logs in again keeps its endpoint, and must not get each push twice.
            list.entries.removeAll {
                $0.device == device || ($0.subscription == subscription && !protected.contains($0.device))
            }
            list.entries.append(.init(device: device, tokenMark: tokenMark, subscription: subscription))
        }
        return Response(status: .noContent)
    }

    /// `DELETE /v1/devices/{device}/push`
    func remove(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let (caller, device, _) = try await device(of: request, context)
        try await linked.allowEnding(device, by: caller) { try await RequestBody.password(request, context) }
        try await access.registers.updateSubscriptions(of: caller.name) { list in
            list.entries.removeAll { $0.device == device }
        }
        return Response(status: .noContent)
    }

    private func device(
        of request: Request, _ context: ResourceContext
    ) async throws(Denial) -> (AccountAccess.Caller, DeviceID, tokenMark: UInt64) {
        let caller = try await access.caller(of: request)
        let device = try context.device()
        guard let tokenMark = caller.account.tokenMark(of: device) else { throw .unknownDevice }
        return (caller, device, tokenMark)
    }

    private func parse(_ body: NewSubscription) throws(Denial) -> PushSubscription {
        switch (body.webPush, body.apns, body.fcm) {
        case (let web?, nil, nil):
            guard let endpoint = Endpoint(web.endpoint) else {
                throw bad("endpoint must be an https URL of at most \(Endpoint.lengthMax) characters, without a user")
            }
            // Some browsers pad their keys.
            let keys = [web.p256dh, web.auth].map { Base64URL.decode($0.utf8.prefix { $0 != UInt8(ascii: "=") }) ?? [] }
            return .webPush(endpoint, publicKey: keys[0], secret: keys[1])
        case (nil, let apns?, nil): return .apns(token: apns.token)
        case (nil, nil, let fcm?): return .fcm(token: fcm.token)
        default: throw bad("send exactly one of webPush, apns and fcm")
        }
    }

    private func bad(_ text: String) -> Denial { Denial(.invalid, .badSubscription, text) }
}
