internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

/// The certificate that a client showed, and the others that it sent.
struct ClientChain {
  let certificate: Certificate
  let intermediates: [Certificate]

  static let missingCertificate = EngineError.failedLogin("client certificate must be supplied")
  /// Clients send a few. Each one costs time when a chain is searched.
  private static let maxCertificates = 16

  init(_ call: Call) throws(EngineError) {
    guard let chain = call.clientCertificates else { throw .failedLogin("tls connection required") }
    guard let first = chain.first else { throw Self.missingCertificate }
    guard chain.count <= Self.maxCertificates else { throw .failedLogin("the client sent too many certificates") }
    do throws(MalformedStructure) {
      certificate = try Certificate(der: first)
      var others: [Certificate] = []
      for der in chain.dropFirst() { others.append(try Certificate(der: der)) }
      intermediates = others
    } catch { throw .failedLogin("failed to verify client's certificate: \(error)") }
  }

  /// Nil if there is no certificate.
  init?(_ certificates: [Certificate]) {
    guard let first = certificates.first else { return nil }
    certificate = first
    intermediates = Array(certificates.dropFirst().prefix(Self.maxCertificates - 1))
  }
}

/// The role that accepts a certificate.
struct RoleMatch {
  let name: String
  let role: CertRole
  let certificate: Certificate
}

extension CertMethod {
  private static let noMatch = "failed to match all constraints for this login certificate"

  /// Finds the first role that accepts the client's certificate. Roles for a single certificate come first.
  ///
  /// - Parameters:
  ///   - requested: the only role to try; empty for all.
  ///   - checksOCSP: whether to ask the responders of the role, which takes time.
  func match(_ call: Call, _ requested: String, checksOCSP: Bool = false) throws -> RoleMatch {
    let client = try ClientChain(call)
    let certificate = client.certificate
    call.origin.noteLogin { $0.subject = .init(.certificate, certificate.subject.commonName) }
    var pinned: [(name: String, role: CertRole)] = []
    var others: [(name: String, role: CertRole)] = []
    for name in requested.isEmpty ? try roles.names() : [requested] {
      guard let role = try role(name) else { continue }
      if role.pinned == nil { others.append((name, role)) } else { pinned.append((name, role)) }
    }

    let crls = try storedCRLs()
    var search = RoleSearch(client: client, crls: crls, now: call.now)
    defer { noteAuthorities(of: search.verifiedAuthorities, for: crls) }
    for (name, role) in pinned + others {
      guard let chain = search.chain(to: role) else { continue }
      call.origin.noteLogin { $0.subject?.isVerified = true }
      guard role.constraints.match(certificate) else { continue }
      if checksOCSP, role.ocsp.isEnabled {
        let problem = ocspProblem(chain, client, role, call.now, try configuration().ocspCacheCapacity)
        noteResponders(certificate.ocspServers, ofRole: name, hasFailed: problem != nil)
        if let problem {
          search.revocationProblems.append(problem)
          continue
        }
      }
      call.origin.noteLogin { $0.role = name }
      return RoleMatch(name: name, role: role, certificate: certificate)
    }
    throw search.failure(pinned: pinned.compactMap(\.role.pinned), otherwise: Self.noMatch)
  }
}

/// The state of a search for a role, with the reasons why roles did not match.
private struct RoleSearch {
  let client: ClientChain
  let crls: [StoredCRL]
  let now: Timestamp
  var revocationProblems: [String] = []
  private(set) var verifiedAuthorities: [Certificate] = []
  private var problem: ChainError?
  private var foundChain = false
  /// Many roles have the same authorities. Verifying signatures takes most of the time of a login.
  private var known: StringMap<[Certificate]?> = [:]

  init(client: ClientChain, crls: [StoredCRL], now: Timestamp) {
    self.client = client
    self.crls = crls
    self.now = now
  }

  /// The verified chain from the client's certificate to one of the role's; nil if there is none, or if one of its
  /// certificates was revoked.
  mutating func chain(to role: CertRole) -> [Certificate]? {
    if let pinned = role.pinned {
      // Anybody can create a certificate with the same names, serial number or even public key.
      guard pinned == client.certificate else { return nil }
      return verified([pinned])
    }
    if let chain = known[role.trusted.text] { return chain }
    let chain = verified(role.certificates)
    known[role.trusted.text] = .some(chain)
    return chain
  }

  private mutating func verified(_ authorities: [Certificate]) -> [Certificate]? {
    do throws(ChainError) {
      let chain = try client.certificate.verify(
        authorities: authorities, intermediates: client.intermediates, at: now,
        purpose: ExtendedKeyUsage.clientAuthentication)
      foundChain = true
      verifiedAuthorities += chain.dropFirst()
      let verdict = crls.check(chain, at: now)
      if verdict == .unknown { revocationProblems.append("the CRL of an issuer has expired") }
      return verdict == .passed ? chain : nil
    } catch {
      if error.kind == .invalid { problem = error }
      return nil
    }
  }

  func failure(pinned: [Certificate], otherwise text: String) -> EngineError {
    if !foundChain, let problem { return .failedLogin("failed to verify client's certificate: \(problem)") }
    let certificate = client.certificate
    let isMismatch = pinned.contains {
      $0.serialNumber == certificate.serialNumber && $0.authorityKeyID == certificate.authorityKeyID
        && $0 != certificate
    }
    if isMismatch { return .failedLogin("certificate mismatch of a trusted leaf certificate") }
    if revocationProblems.isEmpty { return .failedLogin(text) }
    return .failedLogin(
      "\(text); additionally got errors during verification: \(revocationProblems.joined(separator: "; "))")
  }
}
