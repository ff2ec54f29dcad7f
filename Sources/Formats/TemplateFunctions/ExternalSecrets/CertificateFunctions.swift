internal import Cryptography
internal import GoTemplate
internal import Primitives
internal import X509

extension ExternalSecretsFunctions {
  static func defineCertificates(_ table: inout FunctionTable) {
    table.define("filterPEM", [.string, .string]) { call throws(TemplateError) in
      let label = call.text(0).uppercased()
      let blocks = PEMBlocks(call.text(1))
      let found = blocks.filter { $0.uppercased() == label }
      guard !found.isEmpty || !blocks.endsWithOtherText else {
        throw TemplateError("the text is not valid PEM, and has no block of this type")
      }
      return .string(found.joined())
    }
    table.define("filterCertChain", [.string, .string]) { call throws(TemplateError) in
      let kind = call.text(0)
      guard ["leaf", "intermediate", "root"].contains(kind) else {
        throw TemplateError("\(kind) is not a kind of certificate: use leaf, intermediate or root")
      }
      let certificates = try certificates(call, 1)
      try call.execution.spend(steps: certificates.count * certificates.count)
      let ends = certificates.indices.count { index in
        !certificates.indices.contains { $0 != index && certificates[$0].issuer.der == certificates[index].subject.der }
      }
      guard ends <= 1 else { throw TemplateError("the certificates are not one chain") }
      return .string(certificates.filter { $0.placeInChain == kind }.map(\.pem).joined())
    }
    table.define("certSANs", [.string]) { call throws(TemplateError) in
      let names = try certificates(call, 0).first?.alternativeNames ?? AlternativeNames()
      let addresses = names.ipAddresses.map { IPAddress.text($0) }
      return .strings(names.dnsNames + addresses + names.emailAddresses + names.uris)
    }
  }

  private static func certificates(_ call: FunctionCall, _ index: Int) throws(TemplateError) -> [Certificate] {
    guard let certificates = try? Certificate.all(pem: call.text(index)), !certificates.isEmpty else {
      throw TemplateError("the certificate is missing or malformed")
    }
    return certificates
  }
}

extension Certificate {
  fileprivate var placeInChain: String {
    if subject.der == issuer.der { return isAuthority ? "root" : "leaf" }
    return isAuthority ? "intermediate" : "leaf"
  }
}
