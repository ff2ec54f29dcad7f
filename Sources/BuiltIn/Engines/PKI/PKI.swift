internal import ACME
internal import Cryptography
package import EngineAPI
internal import Primitives
internal import StorageAPI

/// The PKI engine: a certificate authority.
package enum PKI {
  package static let type = EngineType(
    name: "pki", mountClass: .secret, version: "v1.0.0+builtin.coffer", engine: PKIMount.self
  ) {
    MountedEngine(PKIMount(context: $0))
  }
}

/// One mount of the engine. Its storage keys:
///
/// - `authorities`: all issuers and the public parts of their keys, the defaults, and the addresses in certificates;
/// - `keys/ID`: a private key, in DER (PKCS #8);
/// - `roles/NAME`: a role;
/// - `certificates/SERIAL`: an issued certificate, in DER. Serial numbers have hyphens;
/// - `revoked/SERIAL`: when a certificate was revoked;
/// - `lists/AUTHORITY/`: the index of a CRL, and its last number;
/// - `config/crl`: the settings of the CRLs;
/// - `config/auto-tidy`: the schedule for tidying;
/// - `config/acme` and `acme/`: see `ACMEKeys`.
final class PKIMount: Engine {
  static let names: NameForm = .exact

  // `cert/crl` comes before `cert/SERIAL`.
  static let routes =
    (publicationRoutes + tidyRoutes + protocolRoutes + certificateRoutes + authorityRoutes + roleRoutes + issueRoutes
    + verbatimRoutes + inventoryRoutes).map(withOtherPathsOfIssuer)

  /// So no route that names an issuer can forget them.
  private static func withOtherPathsOfIssuer(_ route: Route<PKIMount>) -> Route<PKIMount> {
    var route = route
    if route.otherPaths == nil, !route.traits.contains(.unauthenticated),
      route.pattern.segments.contains(.name("issuer_ref"))
    {
      route.otherPaths = { engine, call in try engine.pathsOfIssuer(call) }
    }
    return route
  }

  private static let publicationRoutes =
    crlRoutes + customCRLRoutes + crlConfigRoutes + revocationRoutes + issuerRevocationRoutes + ocspRoutes

  private static let protocolRoutes =
    acmeSettingsRoutes + accountManagementRoutes + externalAccountRoutes + acmeRoutes

  private static let authorityRoutes =
    rootRoutes + intermediateRoutes + importRoutes + keyRoutes + issuerRoutes + issuerExpiryRoutes + defaultIssuerRoutes
    + addressRoutes
    + intermediateSigningRoutes + selfIssuedRoutes

  let context: MountContext
  /// The issuers, until their stored record changes.
  let cachedAuthorities = Locked<Authorities?>(nil)
  /// Private keys that were used, by ID. Parsing a key takes longer than signing with it.
  let cachedKeys = Locked<StringMap<AsymmetricKey>>([:])

  let cachedRoles = DecodedRecords<PKIRole>()
  let cachedCRLConfig = DecodedRecords<CRLConfig>()
  let crlCache = CRLCache()
  let tidy = ConditionLocked(TidyStatus())
  let tidyTimer: Locked<TidyTimer>

  let cachedACMESettings = DecodedRecords<ACMESettings>()
  let nonces: Locked<NonceWindow>
  let acmeBudget = Locked(ACMEBudget())
  let validations = ConditionLocked(ValidationQueue())
  let network: ValidationNetwork
  let hasMissingACMEHeaders = Locked(false)
  let nextExpiryCheck = Locked<Timestamp?>(nil)
  private let hasResumed = Locked(false)

  init(context: MountContext, network: ValidationNetwork = .system) {
    self.context = context
    self.network = network
    nonces = Locked(NonceWindow(random: context.random))
    tidyTimer = Locked(TidyTimer(random: context.random, now: context.clock.now()))
  }

  var storage: StorageView { context.storage }

  func remainder(of lease: LeaseRequest) -> String? { "the certificate, for peers that check no revocation list" }

  func revoke(_ lease: LeaseRequest) throws {
    guard lease.kind == IssuedCertificate.leaseKind, let serial = lease.internalData["serial_number"]?.stringValue
    else { return }
    try revokeLeased(serial)
  }

  func work(now: Timestamp) throws -> Timestamp? {
    if !hasResumed.withLock({ $0 }) {
      try resumeValidations(now: now)
      hasResumed.withLock { $0 = true }
    }
    runValidations(now: now)
    let next = try warnOfExpiringIssuers(now: now)
    return try tidyIfDue(now: now).map { min($0, next) } ?? next
  }

  func close() {
    cachedKeys.withLock { $0 = [:] }
    crlCache.removeAll()
    _ = tidy.update { $0.cancel() }
  }
}
