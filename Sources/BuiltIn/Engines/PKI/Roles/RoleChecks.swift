internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

extension PKIRole {
  /// Checks a new role, and fills in values that depend on others.
  /// - Returns: warnings.
  mutating func check() throws(EngineError) -> [String] {
    if issuer.isEmpty { issuer = "default" }
    if maxTTL > .zero, ttl > maxTTL { throw .invalid("\"ttl\" value must be less than \"max_ttl\" value") }
    if !notAfter.isEmpty, Timestamp(rfc3339: notAfter) == nil { throw .invalid(NotAfterText.error(notAfter)) }
    try checkKeys()
    try checkNames()
    for id in extendedKeyUsageIDs where DER.objectIdentifier(id) == nil {
      throw .invalid("\"\(id)\" could not be parsed as a valid oid for an extended key usage")
    }
    // Vault ignores unknown names, but a certificate without extended key usages allows each.
    if let name = extendedKeyUsage.first(where: { !$0.isEmpty }), UsageNames.purposes(of: self).isEmpty {
      throw .invalid("unknown ext_key_usage \"\(name)\": correct it, or use ext_key_usage_oids")
    }
    _ = try CertificatePolicyText.policies(policies)
    return leaseWarnings()
  }

  private mutating func checkKeys() throws(EngineError) {
    if keyType == "any" { return }
    do throws(EngineError) { _ = try KeyKind.of(type: keyType, bits: keyBits) } catch {
      throw .invalid("error setting keyBits \(keyBits) on role for keyType \(keyType): \(error)")
    }
    if keyBits == 0 { keyBits = KeyKind.defaultBits(keyType) }
  }

  private mutating func checkNames() throws(EngineError) {
    commonNameValidations = commonNameValidations.map { $0.lowercased() }.filter { !$0.isEmpty }
    if commonNameValidations.isEmpty { commonNameValidations = ["email", "hostname"] }
    if let unknown = commonNameValidations.first(where: { !["email", "hostname", "disabled"].contains($0) }) {
      throw .invalid("cn_validations value incorrect: unknown type: `\(unknown)`")
    }
    if commonNameValidations.count > 1, commonNameValidations.contains("disabled") {
      throw .invalid("cn_validations value incorrect: cannot specify `disabled` along with `email` or `hostname`")
    }
    guard ["json", "json-csr", ""].contains(serialNumberSource) else {
      throw .invalid("unknown serial_number_source \(serialNumberSource)")
    }
    for text in allowedOtherNames where text != "*" {
      do throws(OtherNameText.Malformed) { _ = try OtherNameText(text) } catch {
        throw .invalid("error parsing allowed_other_sans: \(error)")
      }
    }
    try Self.checkTemplates(domains.domains, domainsAreTemplates, "allowed_domains")
    try Self.checkTemplates(allowedURIs, urisAreTemplates, "allowed_uri_sans")
  }

  private static func checkTemplates(_ texts: [String], _ areTemplates: Bool, _ field: String) throws(EngineError) {
    if areTemplates, let text = texts.first(where: { TextTemplate($0) == nil }) {
      throw .invalid("\(field) contains a template with unbalanced braces: \(text)")
    }
  }

  private mutating func leaseWarnings() -> [String] {
    if !hasLease { return [] }
    if isNotStored {
      hasLease = false
      return [
        "mutually exclusive values no_store=true and generate_lease=true were both specified; no_store=true takes "
          + "priority"
      ]
    }
    return [
      "Each certificate of this role gets a lease. Many leases make the server slow to start and to revoke. "
        + "Certificates with a short TTL need none."
    ]
  }
}

/// Reads `not_after`.
enum NotAfterText {
  /// Clients match this text.
  static func error(_ text: String) -> String {
    "parsing time \"\(text)\" as \"2006-01-02T15:04:05Z07:00\": cannot parse \"\(text)\" as \"2006\""
  }

  static func time(_ text: String) throws(EngineError) -> DateTime {
    guard let time = DateTime(rfc3339: text), time.seconds <= DateTime.last.seconds else { throw .invalid(error(text)) }
    return time
  }
}
