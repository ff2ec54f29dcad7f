internal import Primitives
internal import X509

extension Authorities {
  /// The issuer's certificate and after it those that clients need to reach a root: the chain that was set by hand, or
  /// all issuers of this mount that lead there.
  func chain(of issuer: Issuer) -> [Certificate] { chains[issuer.id] ?? computedChain(of: issuer) }

  func computedChain(of issuer: Issuer) -> [Certificate] {
    if !issuer.manualChain.isEmpty {
      return issuer.manualChain.compactMap { id in issuers.first { $0.id == id }?.certificate }
    }
    var chain = [issuer]
    var next = 0
    while next < chain.count {
      let current = chain[next]
      next += 1
      for candidate in issuers where !chain.contains(where: { $0.id == candidate.id }) {
        if isParent(candidate.certificate, of: current.certificate) { chain.append(candidate) }
      }
    }
    return chain.map(\.certificate)
  }

  /// Another certificate of a root's key is a parent of the root, too: it leads clients to an older root that they
  /// trust.
  private func isParent(_ parent: Certificate, of certificate: Certificate) -> Bool {
    if certificate.isSelfIssued {
      return parent.subject.der == certificate.subject.der && parent.publicKey == certificate.publicKey
        && !parent.isSelfIssued
    }
    return parent.subject.der == certificate.issuer.der && certificate.hasSignature(of: parent)
  }
}
