internal import EngineAPI
internal import Primitives
internal import X509

/// Which names a role allows.
extension PKIRole {
  func allows(commonName name: String) -> Bool {
    if commonNameValidations.contains("disabled") { return true }
    guard commonNameValidations.contains(name.contains("@") ? "email" : "hostname") else { return false }
    return domains.allows(name)
  }

  /// A common name for a request that has none: a wildcard, else the first host name, else an address. Nil if the role
  /// allows none of them, or if all are longer than a common name may be (RFC 5280, appendix A.1).
  func commonName(among names: AlternativeNames) -> String? {
    let wildcards = names.dnsNames.filter { $0.hasPrefix("*.") }
    return (wildcards + names.dnsNames + names.ipAddresses.map { IPAddress.text($0) })
      .first { $0.utf8.count <= 64 && allows(commonName: $0) }
  }

  func allows(userID id: String) -> Bool {
    allowedUserIDs.contains { Glob.matches($0, id) || $0.lowercased() == id.lowercased() }
  }

  func check(_ names: AlternativeNames, from source: LeafRequest.Source) throws(EngineError) {
    for name in names.emailAddresses where !domains.allows(name) {
      throw .invalid("email address \(name) not allowed by this role").concerning("alt_names")
    }
    for name in names.dnsNames where !domains.allows(name) {
      throw .invalid("subject alternate name \(name) not allowed by this role").concerning("alt_names")
    }
    try check(otherNames: names.otherNames)
    if !names.ipAddresses.isEmpty, !allowsIPAddresses {
      let addresses = names.ipAddresses.map { IPAddress.text($0) }.joined(separator: " ")
      throw .invalid(
        "IP Subject Alternative Names are not allowed in this role, but was provided "
          + (source == .fields ? "[\(addresses)]" : "some via CSR"))
    }
    try check(uris: names.uris, from: source)
  }

  private func check(uris: [String], from source: LeafRequest.Source) throws(EngineError) {
    if uris.isEmpty { return }
    let origin = source == .fields ? "the API" : "CSR"
    if allowedURIs.isEmpty {
      throw .invalid("URI Subject Alternative Names are not allowed in this role, but were provided via \(origin)")
    }
    guard uris.allSatisfy({ uri in allowedURIs.contains { Glob.matches($0, uri) } }) else {
      throw .invalid(
        "URI Subject Alternative Names were provided via \(origin) which are not valid for this role")
    }
  }

  private func check(otherNames: [AlternativeNames.OtherName]) throws(EngineError) {
    if allowedOtherNames.contains(where: { $0 == "*" }) { return }
    let allowed = allowedOtherNames.compactMap { try? OtherNameText($0) }
    for name in otherNames {
      let patterns = allowed.filter { $0.type == name.type }
      if patterns.isEmpty { throw .invalid("other SAN OID \(name.type) not allowed by this role") }
      let text = name.utf8Text
      guard let text, patterns.contains(where: { Glob.matches($0.value, text) }) else {
        throw .invalid("other SAN \(text ?? "") not allowed for OID \(name.type) by this role")
      }
    }
  }
}
