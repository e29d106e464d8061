import Logging
import RoostStorage
import RoostTransport

/// The contents of an operator's certificate and key files.
struct CertificateFiles: Equatable, Sendable {
    /// Let's Encrypt recommends renewal at 30 days, so fewer mean that the renewal fails.
    private static let warningDays = 29

    let file: KeyFile
    private let certificates: [UInt8]
    private let key: [UInt8]
    /// Makes unchanged files differ once a day, so that their expiry is checked again.
    private let day = WallClock.days

    init(certificate: String, key: String) throws {
        file = KeyFile(certificate)
        certificates = try file.read(isSecret: false)
        self.key = try KeyFile(key).read(isSecret: true)
    }

    /// Parses the files and passes them to `body`. Logs how long the certificate lasts.
    func load<Result>(logger: Logger, _ body: (CertifiedKey) throws -> Result) throws -> Result {
        do {
            let certified = try CertifiedKey(certificates: certificates, key: key, now: WallClock.seconds)
            let result = try body(certified)
            let days = Int(WallClock.days(until: certified.expiry))
            if days < CertificateFiles.warningDays {
                logger.warning("the certificate \(file.path) expires in \(days) days: renew it")
            } else {
                logger.info("using the certificate \(file.path)", metadata: ["days left": "\(days)"])
            }
            return result
        } catch let error as CertificateError {
            throw file.failure("\(error)")
        }
    }
}
