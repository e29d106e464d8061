import Foundation
import RoostConnection
import RoostCore
import RoostOperator
import RoostServerCore
import RoostSettings
import RoostTransport

/// Checks what a node needs from its host: DNS, ports, the certificate authority and the clock.
struct HostChecks {
    let settings: NodeSettings
    let names: NameLookup
    let service: NodeService
    /// How many seconds this host's clock is ahead of the cluster that it joins.
    var leadOverCluster: TimeInterval?

    /// A clock that is further off ends invitations, logins and disappearing messages at noticeably wrong times.
    private static let clockSecondsMax: TimeInterval = 60

    func run() async -> [Finding] {
        let domains: [String] = settings.acme.domains
        let hosts: [String] = domains.isEmpty ? [settings.publicHost] + settings.access.formerDomains : domains
        var findings: [Finding] = hosts.filter { IPAddress($0) == nil }.map { dns($0) }
        if let doubt = AdvertisedAddress(text: settings.advertise).doubt {
            findings.append(Finding(.warning, "address", doubt))
        }
        findings += advertisedPort()
        if let (host, _) = HostPort.split(settings.clientAdvertise), settings.access.formerDomains.contains(host) {
            findings.append(
                Finding(.warning, "domain", "Terminals are still sent to \(host). Correct client-advertise."))
        }
        findings += await ports()
        if !domains.isEmpty { findings += await authority() }
        if let leadOverCluster { findings.append(clock(lead: leadOverCluster, over: "the cluster")) }
        if service.isClockSynchronized == false {
            findings.append(
                Finding(.warning, "clock", "no time service sets it. Install one, such as systemd-timesyncd."))
        }
        return findings
    }

    /// A single node would notice this mistake only when another one joins.
    private func advertisedPort() -> [Finding] {
        guard let (host, port) = HostPort.split(settings.advertise), let own = IPAddress(host),
            own.isLoopback || HostNetwork.addresses.contains(own),
            let bound = HostPort.split(settings.peerListen)?.port, bound != port
        else { return [] }
        let text: String = "advertise has port \(port) of this host, but peer-listen has \(bound)."
        return [Finding(.warning, "address", "\(text) Unless it is forwarded, no other node gets through.")]
    }

    private func dns(_ name: String) -> Finding {
        // Only an authority must find the name now.
        let level: Finding.Level = settings.acme.domains.isEmpty ? .warning : .failed
        let found: [IPAddress]
        do {
            found = try names.addresses(of: name)
        } catch {
            return Finding(level, "dns", "cannot look up \(name): \(error).")
        }
        guard !found.isEmpty else {
            return Finding(level, "dns", "\(name) has no address. Check the spelling, and add an A or AAAA record.")
        }
        let verdict: NameVerdict = NameVerdict(name: name, found: found, own: HostNetwork.addresses)
        if found.allSatisfy(\.isLoopback), names.server == nil {
            let doubt: String = "perhaps by /etc/hosts. To see what others get, add --name-server."
            return Finding(.warning, "dns", "\(verdict.fact), \(doubt)")
        }
        guard settings.servesHTTPS else { return Finding(.ok, "dns", verdict.fact) }
        return verdict.finding(needsPublicAddress: hasPublicAuthority)
    }

    /// An authority in a private network may reach private addresses.
    private var hasPublicAuthority: Bool {
        guard !settings.acme.domains.isEmpty, let host = URL(string: settings.acme.directory)?.host else {
            return false
        }
        do {
            return try !(IPAddress(host).map { [$0] } ?? names.addresses(of: host))
                .contains(where: NameVerdict.isPrivate)
        } catch {
            return true
        }
    }

    private func ports() async -> [Finding] {
        if await service.isRunning() {
            return [Finding(.ok, "ports", "the node answers on its admin port. Not checked: access from outside")]
        }
        let all: [(key: String, address: String)] = [
            ("listen", settings.listen), ("http-listen", settings.acme.httpListen),
            ("peer-listen", settings.peerListen), ("admin-listen", settings.access.adminListen),
        ]
        let wanted = all.filter { !$0.address.isEmpty && !$0.address.hasSuffix(":0") }
        var findings: [Finding] = []
        for (key, address) in wanted {
            guard let reason = await HostNetwork.obstacle(at: address, needsUDP: key == "peer-listen") else { continue }
            let isWeb: Bool = address.hasSuffix(":80") || address.hasSuffix(":443")
            let advice: String = isWeb ? "run Roost behind that web server with --proxy" : "change the setting \(key)"
            findings.append(Finding(.failed, "ports", "cannot listen on \(address): \(reason). Free it, or \(advice)."))
        }
        return findings.isEmpty ? [Finding(.ok, "ports", "\(NameList.text(wanted.map(\.address))) are free")] : findings
    }

    private func authority() async -> [Finding] {
        // A host that joins gets the certificate from the others.
        let level: Finding.Level = leadOverCluster == nil ? .failed : .warning
        let (finding, lead): (Finding, Int?) =
            await AuthorityCheck(directory: settings.acme.directory, finalLevel: level).run()
        return [finding] + (lead.map { [clock(lead: TimeInterval($0), over: "the authority")] } ?? [])
    }

    private func clock(lead: TimeInterval, over other: String) -> Finding {
        guard abs(lead) > 5 else { return Finding(.ok, "clock", "it agrees with \(other)") }
        return Finding(
            abs(lead) > HostChecks.clockSecondsMax ? .failed : .warning, "clock",
            "it is \(Int(abs(lead))) s \(lead > 0 ? "ahead of" : "behind") \(other). Set it, and run NTP.")
    }
}
