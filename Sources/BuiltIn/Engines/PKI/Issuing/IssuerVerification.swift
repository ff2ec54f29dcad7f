internal import EngineAPI
internal import Primitives
internal import X509

/// Refuses new certificates that clients would refuse. Otherwise, a renewal replaces a working certificate by a useless
/// one.
extension Signer {
  /// Many certificates of the same keys could lead to countless paths.
  private static let maxSteps = 64

  /// Whether a role's certificate can fail `verify`. Verifying costs more than signing, so usual chains are spared it.
  var restrictsLeaves: Bool {
    typealias ID = CertificateExtension.TypeID
    let harmless = [ID.basicConstraints, ID.keyUsage, ID.alternativeNames]
    return !chain.enumerated().allSatisfy { below, authority in
      authority.isAuthority && authority.keyUsage?.contains(.certificateSigning) != false
        && authority.pathLength ?? .max >= below
        && PublicKeyForm(subjectPublicKeyInfo: authority.publicKey) == .usual
        && authority.extensions.allSatisfy {
          $0.type != ID.nameConstraints && (!$0.isCritical || harmless.contains($0.type))
        }
    }
  }

  /// Checks a certificate against the issuer and the authorities above it. One valid path to a root is enough.
  func verify(_ der: [UInt8]) throws(EngineError) {
    let certificate: Certificate
    do throws(MalformedStructure) { certificate = try Certificate(der: der) } catch {
      throw .invalid("the certificate request contains a malformed extension: \(error)")
    }
    // Another certificate of the issuer itself is a root, and has nothing above it.
    if certificate.isSelfIssued, certificate.publicKey == issuer.certificate.publicKey { return }
    var problem: ChainError?
    for path in paths() {
      do throws(ChainError) { try certificate.verify(path: path) } catch {
        problem = problem ?? error
        continue
      }
      return try Self.checkWildcards(of: certificate, path)
    }
    throw .invalid(
      "clients would refuse the certificate, because it does not verify against the issuer \(issuer.id) and its chain: "
        + (problem?.description ?? "no path to a root")
        + (hasNameConstraints ? " (the chain has name constraints, which all names must satisfy)" : ""))
  }

  /// Clients compare a wildcard with the constraints as if it were a name, and then accept it for an excluded host.
  private static func checkWildcards(of certificate: Certificate, _ path: [Certificate]) throws(EngineError) {
    let excluded = path.flatMap { NameConstraints(of: $0, skipsOtherForms: true)?.excluded.dnsDomains ?? [] }
    for name in certificate.alternativeNames.dnsNames + [certificate.subject.commonName] {
      guard let wildcard = Wildcard(name), let host = excluded.first(where: wildcard.covers) else { continue }
      throw .invalid("the wildcard \(name) covers \(host), which the name constraints of the issuer's chain exclude")
    }
  }

  /// These are not errors: clients may know a newer root than the mount, or need only one of the purposes.
  func warnings(purposes: [String], now: Timestamp) -> [String] {
    func fault(_ authority: Certificate) -> String? {
      let name = "clients may refuse the certificate, because its authority \"\(authority.subject.commonName)\""
      if authority.notAfter < now { return "\(name) expired at \(authority.end.rfc3339)" }
      return purposes.first { !authority.allows($0) }.map { "\(name) lacks the extended key usage \($0)" }
    }
    guard chain.contains(where: { $0.notAfter < now || $0.extendedKeyUsage != nil }) else { return [] }
    return paths().map { $0.compactMap(fault) }.min { $0.count < $1.count } ?? []
  }

  private var hasNameConstraints: Bool {
    chain.contains { $0.extensions.contains { $0.type == CertificateExtension.TypeID.nameConstraints } }
  }

  /// The ways from the issuer to a root, or as far as the mount knows its chain.
  private func paths() -> [[Certificate]] {
    var complete: [[Certificate]] = []
    var open = [[issuer.certificate]]
    for _ in 0..<Self.maxSteps {
      guard let path = open.popLast(), let last = path.last else { break }
      let parents = chain.filter { parent in
        parent.subject.der == last.issuer.der && !path.contains { $0.publicKey == parent.publicKey }
          && last.hasSignature(of: parent)
      }
      if parents.isEmpty { complete.append(path) }
      open += parents.reversed().map { path + [$0] }
    }
    return complete
  }
}

extension PublicKeyForm {
  /// Refuses keys with which clients would not accept a certificate.
  func check(_ owner: String) throws(EngineError) {
    switch self {
    case .usual: return
    case .explicitCurve:
      throw .invalid(
        "\(owner) has explicit curve parameters, which clients refuse: name the curve (openssl ec -param_enc named_curve)"
      )
    case .compressedPoint:
      throw .invalid(
        "\(owner) has a compressed point, which many clients cannot read: convert it (openssl ec -conv_form uncompressed)"
      )
    }
  }
}
