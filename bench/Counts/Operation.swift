import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostLog
import RoostMessages
import RoostPeerCodec
import RoostRing

/// One operation of the hot path.
struct Operation {
    /// The name in the table of counts.
    let name: String
    /// Runs the operation this many times.
    let run: (Int) -> Void

    /// A fixed amount of work with which times are compared.
    static func runReference(_ rounds: Int) {
        var bytes = body
        for _ in 0..<rounds { bytes[0] = UInt8(truncatingIfNeeded: SHA256.hash64(bytes)) }
        precondition(bytes.count == body.count)
    }

    /// Usual chat messages are shorter.
    static let body = [UInt8]((0..<200).map { UInt8(32 + $0 * 7 % 90) })

    static func all() throws -> [Operation] {
        [
            try readSend(), try writeMessage(), try findOwners(), try logMessage(), try forward(),
            try talk("message-alone", nodes: 1, batch: 1), try talk("message-of-8", nodes: 1, batch: 8),
            try talk("message-of-8-on-three-nodes", nodes: 3, batch: 8),
        ]
    }

    /// Decodes a client's `send`.
    private static func readSend() throws -> Operation {
        let frame = ClientFrame.send(.init(to: "bob", stream: StreamID(1 << 50), number: 1000, body: body))
        let bytes = ClientFrameCodec.encode(frame, .proto)
        return Operation(name: "read-send") { rounds in
            for _ in 0..<rounds {
                do throws(WireError) {
                    let frame = try ClientFrameCodec.decodeClientFrame(bytes, .proto)
                    guard case .send = frame else { preconditionFailure("read \(frame)") }
                } catch {
                    preconditionFailure("\(error)")
                }
            }
        }
    }

    /// Encodes a `message` for a client.
    private static func writeMessage() throws -> Operation {
        let message = ServerFrame.Message(
            from: try address("alice"), key: StreamKey(device: DeviceID(.max / 3), stream: StreamID(1 << 50)),
            number: 1000, body: body,
            sentAt: 1_700_000_000_000)
        return Operation(name: "write-message") { rounds in
            var output = ByteWriter(capacity: 4096)
            for _ in 0..<rounds {
                output.bytes.removeAll(keepingCapacity: true)
                ClientFrameCodec.write(.message(message), .proto, to: &output)
            }
        }
    }

    /// Finds the owners of a user's slot.
    private static func findOwners() throws -> Operation {
        let ring = try ConnectedNodes.ring(nodes: 5)
        let names = try (0..<64).map { try address("user-\($0)") }
        return Operation(name: "find-owners") { rounds in
            for round in 0..<rounds {
                precondition(ring.owners(of: ring.slot(of: names[round & 63])).count == 3)
            }
        }
    }

    /// Writes a message's record, in blocks of sixteen, with compression and checksum.
    private static func logMessage() throws -> Operation {
        let head = ReplicaRecord.MessageHead(
            recipient: try address("bob"), sender: try address("alice"),
            key: StreamKey(device: 5, stream: StreamID(1 << 50)),
            number: 1000, bodyHash: 77, sentAt: 1_700_000_000_000)
        return Operation(name: "log-message") { rounds in
            var segment = SegmentWriter(
                header: SegmentHeader(number: 1, id: .init(high: 1, low: 1), node: .init(high: 1, low: 2), firstLSN: 1))
            for round in 0..<rounds {
                _ = segment.append(ReplicaRecord.message(head).logRecord(slot: Slot(7), body: body))
                guard round & 15 == 15 else { continue }
                segment.finishBlock()
                segment.pendingWritten()
            }
        }
    }

    /// Encodes and decodes a message on its way to an owner on another node.
    private static func forward() throws -> Operation {
        let entry = ReplicaRequest.Replicate.Entry(
            number: 1000, bodyHash: 77, sentAt: 1_700_000_000_000, isRetry: true, body: body)
        let batch = ReplicaRequest.Replicate(
            token: GatewayToken(1 << 56), recipient: try address("bob"), sender: try address("alice"),
            key: StreamKey(device: 5, stream: StreamID(1 << 50)), floor: 0, messages: [entry], listVersion: nil)
        let frame = PeerFrame.message(
            .request(ReplicaRequest(slot: Slot(7), version: 3, kind: .replicate(batch))))
        return Operation(name: "forward") { rounds in
            var output = ByteWriter(capacity: 4096)
            for _ in 0..<rounds {
                output.bytes.removeAll(keepingCapacity: true)
                PeerFrame.write(frame, to: &output)
                do throws(ByteReaderError) {
                    _ = try PeerFrame.read(output.bytes, in: PeerFrame.lengthBytes..<output.count)
                } catch {
                    preconditionFailure("\(error)")
                }
            }
        }
    }

    /// All steps of the machines for a message: accept, store, deliver, ack, and send the receipt.
    private static func talk(_ name: String, nodes: Int, batch: Int) throws -> Operation {
        let talk = try ConnectedNodes(nodes: nodes)
        return Operation(name: name) { rounds in
            for _ in 0..<rounds / batch { talk.send(batch) }
        }
    }
}

/// An address from a valid text.
func address(_ text: String) throws -> Address {
    guard let address = Address(text) else { throw ByteReaderError.invalidValue(field: "address \(text)") }
    return address
}
