import NIOCore
import RoostACME
import RoostCore
import RoostServerCore
import RoostTransport

/// Gets a certificate for a new key from the authority, and checks that a port can use it.
struct CertificateSource: Sendable {
    /// An authority that sends its answer byte by byte must not keep the lease for ever.
    private static let minutesMax = 15

    let order: ACMEOrder
    let challenges: SharedChallenges
    let group: any EventLoopGroup

    func obtain(account: SealedKey, keyring: Keyring) async -> Result<IssuedCertificate, ACMEFailure> {
        do {
            let key = ACMEKey()
            let chain: [UInt8] = try await download(for: key, account: ACMEKey(pem: account.secret(with: keyring.keys)))
            let certified = try CertifiedKey(certificates: chain, key: key.pem)
            _ = try ClientPortTLS(certified)
            guard Set(certified.domains).isSuperset(of: order.domains), certified.expiry > WallClock.seconds else {
                throw ACMEFailure("the authority's certificate lacks a domain, or has expired by this node's clock")
            }
            return .success(
                IssuedCertificate(
                    chain: String(decoding: chain, as: UTF8.self), key: SealedKey(key.pem, under: keyring),
                    startsAt: certified.start, expiresAt: certified.expiry))
        } catch {
            return .failure(error as? ACMEFailure ?? ACMEFailure("the order brought no usable certificate: \(error)"))
        }
    }

    private func download(for key: ACMEKey, account: ACMEKey) async throws -> [UInt8] {
        try await withThrowingTaskGroup(of: [UInt8].self) { tasks in
            defer { tasks.cancelAll() }
            tasks.addTask {
                let agent = "roost/\(RoostVersion.text)"
                return try await AuthorityConnection.with(directory: order.directory, userAgent: agent, on: group) {
                    try await order.place(account: account, key: key, over: $0) { token, answer in
                        try await challenges.publish(answer, for: token)
                    }
                }
            }
            tasks.addTask {
                try await Task.sleep(for: .seconds(60 * CertificateSource.minutesMax))
                throw ACMEFailure("the order has not ended within \(CertificateSource.minutesMax) minutes")
            }
            return try await tasks.next() ?? []
        }
    }
}
