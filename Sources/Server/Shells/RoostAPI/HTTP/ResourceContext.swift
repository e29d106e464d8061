import Hummingbird
import NIOCore
import RoostCore
import RoostTransport

/// The request context for hummingbird.
public struct ResourceContext: RequestContext {
    /// hummingbird's own part of the context.
    public var coreContext: CoreRequestContextStorage

    /// The longest accepted body, in bytes.
    public var maxUploadSize: Int { Limits.httpBodyBytesMax }

    /// The client's IP address.
    public var clientAddress: IPAddress

    /// The client's connection.
    package let channel: any Channel

    /// The address of this machine at which the request arrived.
    public let localAddress: IPAddress

    /// A path parameter with `%XX` decoded; empty when it is not ASCII, because no resource has such a name.
    public func pathPart(_ name: String) -> String {
        guard let part = parameters.get(name), let bytes = RequestTarget.decoded(part.utf8),
            bytes.allSatisfy({ $0 < 0x80 })
        else { return "" }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// The user in the path.
    package func userName() throws(Denial) -> UserName {
        guard let name = UserName(pathPart("name")) else { throw .badUserName }
        return name
    }

    /// The device in the path.
    package func device() throws(Denial) -> DeviceID {
        guard let device = DeviceID(pathPart("device")) else { throw .badRequest("device must be a decimal number") }
        return device
    }

    /// Called by hummingbird for each request.
    public init(source: ApplicationRequestContextSource) {
        coreContext = CoreRequestContextStorage(source: source)
        channel = source.channel
        clientAddress = IPAddress(of: source.channel.remoteAddress)
        localAddress = IPAddress(of: source.channel.localAddress)
    }
}
