import RoostCore

/// Attacks on other people's mailboxes.
extension Attacker {
    /// Sends batches of frames from `next`, and reconnects when a connection ends.
    func flood(
        batch: Int = 32, pauseMilliseconds: Int = 0, listenMilliseconds: Int64 = 1, _ next: (_ number: UInt64) -> String
    ) async {
        var number: UInt64 = 0
        await withWebSockets { socket in
            repeat {
                var frames: [String] = []
                for _ in 0..<batch {
                    number += 1
                    frames.append(next(number))
                }
                act(batch)
                guard await socket.send(frames) else { break }
                if pauseMilliseconds > 0 { await pause(pauseMilliseconds) }
            } while await listen(to: socket, milliseconds: listenMilliseconds) && !isOver
        }
    }

    /// Sends each message on a new stream: a mailbox that remembers all streams is full after 65,536.
    func openStreams() async {
        let victim = favourite
        await flood { number in Frames.send(to: victim, stream: number, n: 1) }
    }

    /// Sends more messages to one person than that person can read, without waiting for `sent`.
    func fillMailbox(bytes: Int) async {
        let (victim, body, stream) = (favourite, Frames.body(bytes), random.next() >> 2)
        await flood(batch: bytes > 1000 ? 4 : 64) { number in
            Frames.send(to: victim, stream: stream, n: number, body: body)
        }
    }

    /// With a lifetime of one second, every message number leaves an expiry notice behind.
    func sendShortLived() async {
        let (victim, stream) = (favourite, random.next() >> 2)
        await flood { number in
            Frames.send(
                to: victim, stream: stream, n: number,
                more: #","lifetimeS":1,"kind":"REACTION","about":{"device":"1","stream":"1","n":"1"}"#)
        }
    }

    func sendOutOfOrder() async {
        await flood { [self] number in
            let n = [number, number + 1000, 1, UInt64(random.below(50))][random.below(4)]
            return Frames.send(
                to: favourite, stream: 7, n: n, body: Frames.body(random.below(4)),
                more: random.below(2) == 0 ? #","retry":true"# : "")
        }
    }

    /// Puts every edge number into every field of every frame. Streams from 2^63 on are reserved for the nodes' copies.
    func sendEdgeNumbers() async {
        func edge() -> UInt64 { Frames.edges[random.below(Frames.edges.count)] }
        await flood(batch: 8) { [self] _ in
            let device = random.below(2) == 0 ? "\(edge())" : account?.device ?? "1"
            return switch random.below(8) {
            case 0, 1: Frames.send(to: victim, stream: edge(), n: edge(), more: #","lifetimeS":\#(edge() >> 32)"#)
            case 2: Frames.ack(device: device, stream: edge(), upTo: edge())
            case 3: Frames.read(from: victim, device: device, stream: edge(), upTo: edge())
            case 4: Frames.query(to: victim, stream: edge(), id: edge())
            case 5: Frames.receiptKnown(reader: victim, device: device, stream: edge(), upTo: edge())
            case 6:
                Frames.send(
                    to: victim, stream: 9, n: 1,
                    more:
                        #","kind":"EDIT","about":{"device":"\#(device)","stream":"\#(edge())","n":"\#(edge())","sentAtMs":"\#(edge())"}"#
                )
            default: #"{"ping":{"nonce":"\#(edge())"}}"#
            }
        }
    }

    /// Reports messages as read that were never sent, to people who never wrote.
    func forgeReceipts() async {
        let device = account?.device ?? "1"
        await flood { [self] number in
            random.below(4) == 0
                ? Frames.ack(device: "\(random.next())", stream: number, upTo: 1)
                : Frames.read(from: victim, device: device, stream: number, upTo: 1)
        }
    }

    func editOthers() async {
        let stream = random.next() >> 2
        await flood(pauseMilliseconds: 1) { [self] number in
            let kind = random.below(2) == 0 ? "EDIT" : "DELETION"
            return Frames.send(
                to: favourite, stream: stream, n: number,
                more: #","kind":"\#(kind)","about":{"device":"\#(random.next())","stream":"1","n":"1","sentAtMs":"1"}"#)
        }
    }

    /// Queries unknown streams, each of which costs a request to the owners.
    func query() async {
        await flood { [self] number in
            Frames.query(to: random.below(10) == 0 ? "nobody-\(random.next())" : victim, stream: number, id: number)
        }
    }
}
