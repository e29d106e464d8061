import Foundation
import NIOHTTP1
import RoostCore

extension RoostClient {
    /// The address at which a push service reaches this device.
    public enum PushToken: Equatable, Sendable {
        /// The device token of Apple's push service.
        case apns(Data)
        /// The registration token of Firebase Cloud Messaging.
        case fcm(String)
    }

    /// Lets the nodes wake this device when messages wait; `nil` ends that. A push contains no name and no text.
    ///
    /// Call it at each start: the nodes drop a token when the device logs in again, or when the service refuses it.
    public func setPushToken(_ token: PushToken?) async throws(Failure) {
        guard let deviceID else { throw .notLoggedIn }
        let path = "/v1/devices/\(deviceID)/push"
        switch token {
        case .apns(let bytes):
            try await request(.PUT, path, ["apns": ["token": hexadecimal(bytes)]])
        case .fcm(let text): try await request(.PUT, path, ["fcm": ["token": text]])
        case nil: try await request(.DELETE, path)
        }
    }
}
