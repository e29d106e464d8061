import HTTPTypes
import Hummingbird
import RoostCore
import RoostRegisters
import RoostTransport

/// `/v1/devices`: the devices of the caller.
struct DeviceResources: ClientFeature {
    let access: AccountAccess
    let linked: LinkedDevices

    struct Devices: ResponseEncodable {
        let devices: [DeviceAnswer]
        /// The ids in the chain.
        let linked: [String]
        let passwordMark: String
    }

    struct NewName: Decodable {
        let name: String
    }

    var routes: [Route] {
        [
            Route("/v1/devices", [(.get, list)]),
            Route("/v1/devices/:device", [(.patch, rename), (.delete, remove)]),
        ]
    }

    /// `GET /v1/devices`
    func list(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        var devices = caller.account.devices.map { DeviceAnswer($0, askedBy: caller.device) }
        let chain: [DeviceID] = Array(try await linked.all(of: caller.name))
        // Clients that know no recovery code would remove it from the chain, like a device that is logged out.
        for id in chain where id.isRecoveryCode {
            devices.append(DeviceAnswer(recoveryCode: id, at: WallClock.now))
        }
        let mark: String = PasswordMark(caller.account.password).text
        return try Devices(devices: devices, linked: chain.map { String($0) }, passwordMark: mark)
            .response(from: request, context: context)
    }

    /// `PATCH /v1/devices/{device}`
    func rename(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let device = try context.device()
        let body = try await RequestBody.decode(NewName.self, request, context)
        guard let name = DeviceName(body.name) else { throw Denial.badDeviceName }
        try await access.change(caller.name, .renameDevice(device, name))
        return Response(status: .noContent)
    }

    /// `DELETE /v1/devices/{device}`
    func remove(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request, share: .device)
        let device = try context.device()
        try await linked.allowEnding(device, by: caller) { try await RequestBody.password(request, context) }
        try await access.end(device, of: caller.name, in: caller.account, by: AccountChange.removeDevice)
        return Response(status: .noContent)
    }
}
