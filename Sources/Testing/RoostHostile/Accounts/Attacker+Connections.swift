import RoostCore

/// Attacks that misuse a connection.
extension Attacker {
    /// Lets an accomplice fill its mailbox, then asks for a large window and never reads.
    func neverRead() async {
        guard let account else { return }
        if let accomplice, let writer = await webSocket(as: accomplice) {
            let (body, stream) = (Frames.body(65_000), random.next() >> 2)
            for number in 1...UInt64(250) where !isOver {
                act()
                await writer.send(Frames.send(to: account.user, stream: stream, n: number, body: body))
                await listen(to: writer, milliseconds: 5)
            }
            writer.socket.close()
        }
        await withWebSockets(window: 4_294_967_295, receiveBufferBytes: 4096) { reader in
            await reader.socket.setReading(false)
            // Send before the node gives up on a silent client.
            for _ in 0..<60 where !isOver {
                await pause(1000)
                guard await reader.send(#"{"ping":{"nonce":"1"}}"#) else { break }
            }
        }
    }

    /// Reads a little now and then, and acknowledges everything at once.
    func readSlowly() async {
        await withWebSockets(window: 256, receiveBufferBytes: 2048) { socket in
            await socket.socket.setReading(false)
            for _ in 0..<100 where !isOver {
                await pause(200)
                await socket.socket.setReading(true)
                guard await socket.send(Frames.typing(to: victim)), await listen(to: socket) else { break }
                await socket.socket.setReading(false)
            }
        }
    }

    /// Sends one byte at a time.
    func writeSlowly() async {
        let frame = RawWebSocket.frame(.text, Array(Frames.send(to: favourite, stream: 3, n: 1).utf8))
        await withWebSockets { socket in
            for byte in frame + frame where !isOver {
                await pause(20)
                guard await socket.socket.send([byte]) else { break }
            }
            await listen(to: socket)
        }
    }

    /// Disconnects in the middle of a frame.
    func cutFrames() async {
        await withWebSockets { socket in
            let frame = RawWebSocket.frame(
                .text, Array(Frames.send(to: favourite, stream: 4, n: 1, body: Frames.body(random.below(60_000))).utf8))
            await socket.socket.send(Array(frame.prefix(random.below(frame.count))))
            await pause(random.below(20))
        }
    }

    /// Breaks the rules of RFC 6455: no mask, false lengths, endless fragments, control frames that are too long.
    func breakFraming() async {
        let text = Array(Frames.typing(to: favourite).utf8)
        await withWebSockets { socket in
            switch random.below(7) {
            case 0: await socket.socket.send(RawWebSocket.frame(.text, text, isMasked: false))
            case 1: await socket.socket.send(RawWebSocket.frame(.text, text, claimedBytes: .max))
            case 2: await socket.socket.send(RawWebSocket.frame(.text, text, claimedBytes: 1 << 40))
            case 3: await socket.socket.send(RawWebSocket.frame(.ping, Array(repeating: 0, count: 5000)))
            case 4: await socket.socket.send(RawWebSocket.frame(.continuation, text))
            case 5: await socket.socket.send([0xFF, 0xFF] + text)
            default:
                await socket.socket.send(RawWebSocket.frame(.text, [], isFinal: false))
                for _ in 0..<2000 where !isOver {
                    act()
                    let empty = RawWebSocket.frame(.continuation, [], isFinal: false)
                    guard await socket.socket.send(empty + empty + empty + empty) else { break }
                }
            }
            await listen(to: socket, milliseconds: 100)
        }
    }

    /// Sends both kinds of pings and never reads the answers.
    func ping() async {
        let pings =
            RawWebSocket.frame(.ping, Array(repeating: 1, count: 125))
            + RawWebSocket.frame(.text, Array(#"{"ping":{"nonce":"1"}}"#.utf8))
        let batch = (0..<64).flatMap { _ in pings }
        await withWebSockets(receiveBufferBytes: 2048) { socket in
            await socket.socket.setReading(false)
            while !isOver, await socket.socket.send(batch) { act(128) }
        }
    }

    /// Reconnects with the same device again and again. Each connection replaces the previous one.
    func reconnect() async {
        while !isOver {
            var sockets: [RawWebSocket] = []
            for _ in 0..<8 where !isOver {
                if let socket = await webSocket(window: 256) { sockets.append(socket) }
            }
            for socket in sockets {
                await listen(to: socket, milliseconds: 20)
                socket.socket.close()
            }
        }
    }

    /// Sends as much of everything as the protocol's page allows, and a little more.
    func reachLimits() async {
        let (body, stream) = (Frames.body(4000), random.next() >> 2)
        var number: UInt64 = 0
        await withWebSockets(window: 256) { socket in
            await socket.send(Frames.watch((0..<257).map { _ in victim }))
            await socket.send(Frames.watch(Array(plan.victims.prefix(256))))
            repeat {
                var frames = (0..<257).map { offset in
                    Frames.send(to: favourite, stream: stream, n: number + UInt64(offset) + 1, body: body)
                }
                number += 257
                frames += (0..<21).map { _ in Frames.typing(to: victim) }
                act(frames.count)
                guard await socket.send(frames) else { break }
            } while await listen(to: socket, milliseconds: 50) && !isOver
        }
    }

    // MARK: Presence

    /// Watches other people each time, because each watched person costs a request to its owners.
    func watchStrangers() async {
        await flood(batch: 1, listenMilliseconds: 100) { _ in
            let names = (0..<256).map { _ in random.below(2) == 0 ? victim : "nobody-\(random.next() % 100_000)" }
            return Frames.watch(Array(Set(names)))
        }
    }

    func typeToStrangers() async {
        await flood(batch: 16, listenMilliseconds: 10) { _ in Frames.typing(to: victim) }
    }
}
