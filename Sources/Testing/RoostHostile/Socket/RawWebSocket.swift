import Foundation

/// A hand-written client for `roost.v1.json`, which can also send frames that no real client would.
package final class RawWebSocket {
    /// The opcodes of RFC 6455, section 5.2.
    package enum Opcode: UInt8 {
        case continuation = 0
        case text = 1
        case close = 8
        case ping = 9
    }

    /// The parts of a node's frame that attackers use.
    package struct ReceivedFrame: Decodable {
        package struct Failure: Decodable { package let code: String }

        package let error: Failure?
        package let welcome: Empty?
    }

    package struct Empty: Decodable {}

    package let socket: RawSocket
    private var left: [UInt8]

    private init(_ socket: RawSocket, left: [UInt8]) {
        self.socket = socket
        self.left = left
    }

    /// Requests the upgrade. Returns the answer if it is refused, and `nil` if there is none.
    package static func upgrade(
        _ socket: RawSocket, host: String, token: String?
    ) async -> (RawWebSocket?, RawAnswer?) {
        let authorization = token.map { "Authorization: Bearer \($0)\r\n" } ?? ""
        await socket.send(
            "GET /v1/connect HTTP/1.1\r\nHost: \(host)\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"
                + "Sec-WebSocket-Protocol: roost.v1.json\r\n\(authorization)\r\n")
        var left: [UInt8] = []
        guard let answer = await socket.answer(&left) else { return (nil, nil) }
        return answer.status == 101 ? (RawWebSocket(socket, left: left), answer) : (nil, answer)
    }

    /// Encodes one frame, masked as required for clients.
    package static func frame(
        _ opcode: Opcode, _ payload: [UInt8], isFinal: Bool = true, isMasked: Bool = true, claimedBytes: UInt64? = nil
    ) -> [UInt8] {
        let length = claimedBytes ?? UInt64(payload.count)
        let maskBit: UInt8 = isMasked ? 0x80 : 0
        var bytes: [UInt8] = [(isFinal ? 0x80 : 0) | opcode.rawValue]
        switch length {
        case 0..<126: bytes.append(maskBit | UInt8(length))
        case 126..<65_536:
            bytes.append(maskBit | 126)
            bytes += withUnsafeBytes(of: UInt16(length).bigEndian) { Array($0) }
        default:
            bytes.append(maskBit | 127)
            bytes += withUnsafeBytes(of: length.bigEndian) { Array($0) }
        }
        // A mask of zeros is valid, and leaves the payload unchanged.
        return bytes + (isMasked ? [0, 0, 0, 0] : []) + payload
    }

    /// Sends one protocol frame. Returns false when the connection is over.
    @discardableResult package func send(_ json: String) async -> Bool {
        await socket.send(RawWebSocket.frame(.text, Array(json.utf8)))
    }

    /// Sends several frames in one write.
    @discardableResult package func send(_ frames: [String]) async -> Bool {
        await socket.send(frames.flatMap { RawWebSocket.frame(.text, Array($0.utf8)) })
    }

    /// Waits for frames and returns those received since the last call; `nil` when the connection is over.
    package func receive(within milliseconds: Int64) async -> [ReceivedFrame]? {
        guard let bytes = await socket.receive(within: milliseconds) else { return nil }
        left += bytes
        var (words, place): ([ReceivedFrame], Int) = ([], 0)
        while let frame = RawWebSocket.next(in: left, at: &place) {
            if frame.opcode == Opcode.close.rawValue { return words.isEmpty ? nil : words }
            guard frame.opcode == Opcode.text.rawValue else { continue }
            do {
                words.append(try JSONDecoder().decode(ReceivedFrame.self, from: Data(left[frame.payload])))
            } catch {
                // Attackers ignore this kind of frame.
            }
        }
        left.removeFirst(place)
        return words
    }

    /// Finds the next complete frame from the node, which does not mask, and moves `place` behind it.
    private static func next(in bytes: [UInt8], at place: inout Int) -> (opcode: UInt8, payload: Range<Int>)? {
        guard bytes.count >= place + 2 else { return nil }
        let lengthBytes = [126: 2, 127: 8][bytes[place + 1] & 0x7F] ?? 0
        let start = place + 2 + lengthBytes
        guard bytes.count >= start else { return nil }
        let length =
            lengthBytes == 0
            ? Int(bytes[place + 1] & 0x7F)
            : Int(clamping: bytes[(place + 2)..<start].reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
        guard length <= bytes.count - start else { return nil }
        let opcode = bytes[place] & 0x0F
        place = start + length
        return (opcode, start..<place)
    }
}
