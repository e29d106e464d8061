import RoostCore

/// Attacks without an account.
extension Attacker {
    // MARK: Connections

    /// Sends one request and keeps the connection open as long as the node allows.
    func sit() async {
        await withConnections { socket in
            await socket.send(request("GET", "/livez"))
            count(await socket.answer().map { "\($0.status)" } ?? "no answer")
            while !isOver, await socket.receive(within: 5000) != nil {}
        }
    }

    func sendNothing() async {
        await withConnections { socket in
            while !isOver, let bytes = await socket.receive(within: 5000) {
                if !bytes.isEmpty { count("said something") }
            }
        }
    }

    func connectAndBreak() async {
        while !isOver {
            var sockets: [RawSocket] = []
            for _ in 0..<16 where !isOver {
                if let socket = await connect() { sockets.append(socket) }
            }
            for socket in sockets {
                if random.below(2) == 0 { await socket.send("GET /v1/con") }
                socket.close()
            }
            await pause(20)
        }
    }

    func upgradeAndWait() async {
        await withConnections { socket in
            let (upgraded, answer) = await RawWebSocket.upgrade(socket, host: plan.nodes[0].authority, token: nil)
            count("upgrade \(answer?.status ?? 0)")
            if let upgraded { while !isOver, await upgraded.receive(within: 5000) != nil {} }
        }
    }

    // MARK: Requests

    func sendHeadSlowly() async {
        await withConnections { socket in
            await socket.send("GET /v1/me HTTP/1.1\r\n")
            while !isOver, await socket.send("X-A: b\r\n") {
                await pause(300)
                guard let bytes = await socket.receive(within: 1) else { break }
                if !bytes.isEmpty { count("refused") }
            }
        }
    }

    private static let hugeHeaders = [
        "X-A: " + String(repeating: "a", count: 1 << 20) + "\r\n", (0..<20_000).map { "X-\($0): b\r\n" }.joined(),
    ]

    func sendHugeHead() async {
        let heads = Attacker.hugeHeaders.map { Array(request("GET", "/livez", headers: $0).utf8) }
        await withConnections { socket in
            await socket.send(heads[random.below(heads.count)])
            count(await socket.answer().map { "\($0.status)" } ?? "no answer")
        }
    }

    /// Sends a thousand requests at once and reads no answer.
    func pipeline() async {
        let batch = Array(String(repeating: request("GET", "/livez"), count: 1000).utf8)
        await withConnections(receiveBufferBytes: 2048) { socket in
            await socket.setReading(false)
            while !isOver, await socket.send(batch) { act(1000) }
        }
    }

    func promiseBody() async {
        await withConnections { socket in
            let isChunked = random.below(2) == 0
            await socket.send(
                "POST /v1/sessions HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n"
                    + (isChunked ? "Transfer-Encoding: chunked\r\n\r\n" : "Content-Length: 16000\r\n\r\n"))
            while !isOver, await socket.send(isChunked ? "1\r\n{\r\n" : "{") {
                await pause(50)
                guard let bytes = await socket.receive(within: 1) else { break }
                if !bytes.isEmpty { count("refused") }
            }
        }
    }

    func sendOddJSON() async {
        let bodies = [
            String(repeating: "[", count: 16_000), String(repeating: #"{"a":"#, count: 3000),
            "{" + (0..<1500).map { _ in #""name":1"# }.joined(separator: ",") + "}",
            #"{"name":1e999999999,"password":-0}"#, #"{"name":"\ud800","password":"12345678"}"#,
            #"{"name":"\u0000","password":"\#(String(repeating: "\u{0301}", count: 500))"}"#,
        ]
        await askOnAndOn { [self] in request("POST", "/v1/sessions", bodies[random.below(bodies.count)]) }
    }

    // MARK: Names and passwords

    private func logIn(_ name: String) -> String {
        request("POST", "/v1/sessions", #"{"name":"\#(name)","password":"wrong \#(random.next())"}"#)
    }

    func logInAsNobody() async {
        await askOnAndOn { [self] in logIn("nobody-\(random.next())") }
    }

    /// Tries to lock users out of their own accounts, which works if attempts are limited by name alone.
    func logInAsVictim() async {
        await askOnAndOn { [self] in logIn(victim) }
    }

    /// Normalising such a name takes quadratic time.
    func logInWithMarks() async {
        let marks = String(repeating: "\u{0301}", count: 2600) + String(repeating: "\u{0323}", count: 2600)
        await askOnAndOn { [self] in logIn("a\(marks)\(random.next())") }
    }

    func signUp() async {
        await askOnAndOn { [self] in
            request("POST", "/v1/users", #"{"name":"flood-\#(random.next())","password":"12345678","session":true}"#)
        }
    }

    // MARK: Other resources

    func tryOperatorsPaths() async {
        let paths = [
            "/admin/v1/status", "//admin/v1/user", "/admin/v1/user", "/v1/../admin/v1/user", "/%61dmin/v1/user",
            "/admin/v1/ring/change", "/admin//v1/user", "http://127.0.0.1/admin/v1/user",
        ]
        await askOnAndOn { [self] in
            let body = #"{"user":"\#(victim)","action":"disable"}"#
            let headers = random.below(2) == 0 ? "X-Forwarded-For: 127.0.0.1\r\n" : "Origin: https://evil.example\r\n"
            return request(
                random.below(2) == 0 ? "POST" : "GET", paths[random.below(paths.count)], body, headers: headers)
        }
    }

    func sendRandomBytes() async {
        await withConnections { socket in
            await socket.send((0..<random.below(3000)).map { _ in UInt8(random.below(256)) })
            _ = await socket.receive(within: 200)
        }
    }

    func askForMetrics() async {
        await askOnAndOn { [self] in request("GET", random.below(2) == 0 ? "/metrics" : "/readyz") }
    }
}
