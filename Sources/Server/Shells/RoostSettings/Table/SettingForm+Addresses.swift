import RoostCore
import RoostPush
import RoostTransport

extension SettingForm where Value == String {
    /// An address to listen on. `host` and `port` stand in for a part that is left out.
    static func listener(host: String = "0.0.0.0", port: Int, portMin: Int = 1) -> Self {
        word(HostPort.rule) { text in
            // A single word, such as off or all, is more likely a mistake than a host.
            guard text == "localhost" || text.contains(where: { $0 == "." || $0 == ":" }) else { return nil }
            return address(text.hasPrefix(":") ? host + text : text, port: port, portMin: portMin)
        }
    }

    /// The same, or `off`.
    static func optionalListener(port: Int) -> Self {
        Self(
            rule: "off, or " + HostPort.rule,
            parse: { text, settings in
                SettingForm<Bool>.truth.parse(text, settings) == false ? "" : listener(port: port).parse(text, settings)
            })
    }

    /// The address of a peer port, by default with this node's number.
    static var peerAddress: Self {
        Self(rule: HostPort.rule, parse: { address($0.withoutOuterSpaces, port: HostPort.split($1.peerListen)?.port) })
    }

    /// The address or URL of a client port, by default with this node's number.
    static var clientAddress: Self {
        Self(
            rule: "a URL without a path, or " + HostPort.rule,
            parse: { text, settings in
                let text = text.withoutOuterSpaces
                if let url = Endpoint(text.lowercased()), url.path == "/" { return HostPort.join(url.host, url.port) }
                return address(text, port: HostPort.split(settings.listen)?.port)
            })
    }

    static var network: Self { word(AccessSettings.networkRule) { AddressRange($0) == nil ? nil : $0 } }

    static var origin: Self { word("an origin, such as https://chat.example, or *") { origin(of: $0) } }

    static var site: Self {
        word("a URL without a path, such as https://chat.example") { text in
            origin(of: text.contains("://") ? text : "https://" + text).flatMap { Endpoint($0)?.text }
        }
    }

    static var domain: Self {
        word("a host name without * or a port, such as chat.example") { text in
            let url = Endpoint(text.contains("://") ? text.lowercased() : "https://" + text)
            guard let url, url.path == "/", url.port == 443, IPAddress(url.host) == nil else { return nil }
            return url.host.hasSuffix(".") ? String(url.host.dropLast()) : url.host
        }
    }

    static var url: Self {
        var form = word("an https or http URL without a user and a password") { Endpoint($0)?.text }
        form.mayBeSecret = true
        return form
    }

    /// A URL whose path may be a secret. It is checked when the settings that it belongs to are complete.
    static var serviceURL: Self {
        var form = word("a URL") { $0 }
        form.show = { text in
            guard let url = Endpoint(text) else { return text.isEmpty ? "" : "…" }
            return url.path == "/" ? text : url.origin + "/…"
        }
        return form
    }

    /// A TURN server by RFC 7065. A browser refuses the whole call for one address in another form.
    fileprivate static var relay: Self {
        word("a TURN address without a user, such as turn:relay.example:3478?transport=udp") { text in
            let form = #/(?:(turns?):(?://)?)?([a-z0-9.-]+|\[[0-9a-f:]+\])(?::([0-9]+))?/?(\?transport=(?:udp|tcp))?/#
            guard let (_, scheme, host, digits, transport) = text.lowercased().wholeMatch(of: form)?.output,
                let port = UInt16(digits ?? (scheme == "turns" ? "5349" : "3478")), port > 0,
                host == "localhost" || host.contains(".") || host.contains(":")
            else { return nil }
            return "\(scheme ?? "turn"):\(host):\(port)\(transport ?? "")"
        }
    }

    static var bucket: Self { word("a bucket") { withoutLastSlash($0.lowercased()) } }

    /// An email address, which becomes a `mailto:` URL.
    static func contact(allowsPage: Bool) -> Self {
        word("an email address, such as mailto:admin@example.org" + (allowsPage ? ", or an https: URL" : "")) { text in
            if text.isEmpty || text.hasPrefix("mailto:") || allowsPage && text.hasPrefix("https://") { return text }
            let isAddress = text.split(separator: "@").count == 2 && !text.contains { " :<>,".contains($0) }
            return isAddress ? "mailto:" + text : nil
        }
    }

    private static func address(_ text: String, port: Int?, portMin: Int = 1) -> String? {
        if HostPort.split(text, portMin: portMin) != nil { return text }
        // A resolver would read a number alone as an IPv4 address.
        guard let port, !text.allSatisfy(\.isNumber), Endpoint("http://\(text):\(port)")?.path == "/" else {
            return nil
        }
        return "\(text):\(port)"
    }

    /// The form that browsers send: lower case, without the scheme's own port.
    private static func origin(of text: String) -> String? {
        var origin = withoutLastSlash(text.lowercased())
        let usual = origin.hasPrefix("https:") ? ":443" : ":80"
        if origin.hasSuffix(usual) { origin.removeLast(usual.count) }
        return AccessSettings.isOrigin(origin) ? origin : nil
    }

    private static func withoutLastSlash(_ text: String) -> String {
        text.hasSuffix("/") && !text.hasSuffix("//") ? String(text.dropLast()) : text
    }
}

extension SettingForm where Value == [String] {
    /// Other programs take a relay's password in its address.
    static var relays: Self {
        var form = list(.relay)
        form.mayBeSecret = true
        return form
    }
}
