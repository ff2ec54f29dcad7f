internal import Cryptography
package import EngineAPI
internal import LDAPClient
internal import Primitives
internal import SecretMemory

extension LDAPConfiguration {
  /// Applies the fields of a request, and then validates all settings together.
  /// - Parameter rotationPath: the path for rotations by hand, for the error if the request contains a schedule.
  package mutating func update(from call: Call, rotationPath: String) throws(EngineError) {
    for (field, path) in Self.texts { if let value = try call[field] { self[keyPath: path] = value } }
    for (field, path) in Self.flags { if let value = try call[field] { self[keyPath: path] = value } }
    for (field, path) in Self.spans { if let value = try call[field] { self[keyPath: path] = value } }
    for (field, path) in Self.secrets {
      if let value = try call[field] { self[keyPath: path] = SecretBytes(copying: value.utf8) }
    }
    if let value = try call[ConfigurationFields.clientCertificate] { clientCertificate = value }
    if let value = try call[ConfigurationFields.pageSize] { pageSize = value }
    url = url.lowercased()
    userAttribute = userAttribute.lowercased()
    try check()
    let period = try call[ConfigurationFields.rotationPeriod] ?? .zero
    let schedule = try call[ConfigurationFields.rotationSchedule] ?? ""
    let window = try call[ConfigurationFields.rotationWindow] ?? .zero
    if period > .zero && !schedule.isEmpty {
      throw .invalid(
        "mutually exclusive fields rotation_schedule and rotation_period were both specified; only one of them can be "
          + "provided")
    }
    if window > .zero && schedule.isEmpty { throw .invalid("cannot use rotation_window without rotation_schedule") }
    if period > .zero || !schedule.isEmpty {
      throw .invalid("scheduled rotation is not supported; use \(rotationPath)")
    }
  }

  private func check() throws(EngineError) {
    if let reason = FilterTemplate.syntaxError(userFilter) { throw .invalid("invalid userfilter: \(reason)") }
    if let reason = FilterTemplate.syntaxError(groupFilter) { throw .invalid("invalid groupfilter: \(reason)") }
    guard let min = LDAPTLS.Version(rawValue: minTLSVersion) else { throw .invalid("invalid 'tls_min_version'") }
    guard let max = LDAPTLS.Version(rawValue: maxTLSVersion) else { throw .invalid("invalid 'tls_max_version'") }
    if min > max { throw .invalid("'tls_max_version' must be greater than or equal to 'tls_min_version'") }
    if !authorities.isEmpty, let reason = Self.certificateError(authorities) {
      throw .invalid("failed to parse server tls cert: \(reason)")
    }
    guard clientCertificate.isEmpty == ((clientKey?.count ?? 0) == 0) else {
      throw .invalid("both client_tls_cert and client_tls_key must be set")
    }
    if !clientCertificate.isEmpty, let reason = Self.certificateError(clientCertificate) {
      throw .invalid("failed to parse client X509 key pair: \(reason)")
    }
    if pageSize < -1 || pageSize > Int64(Int32.max) { throw .invalid("invalid 'max_page_size'") }
  }

  /// Why the text does not consist of PEM certificates; nil if it does.
  private static func certificateError(_ text: String) -> String? {
    guard let blocks = PEM.all(in: text), !blocks.isEmpty else { return "no PEM data found" }
    for block in blocks {
      guard block.label == "CERTIFICATE" else { return "it contains a block \"\(block.label)\"" }
      guard (try? CertificateInfo(der: block.bytes)) != nil else { return "a certificate is malformed" }
    }
    return nil
  }

  /// Advice about settings that are valid but probably wrong.
  package var warnings: [String] {
    if userFilter.isEmpty || userFilter.contains(".UserAttr") || userFilter.lowercased().contains(userAttribute) {
      return []
    }
    return ["userfilter configured does not consider userattr and may result in colliding entity aliases on logins"]
  }
}
