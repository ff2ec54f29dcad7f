internal import Cryptography
package import EngineAPI
internal import JSONText
internal import LDAPClient
internal import Primitives
internal import SecretMemory

extension LDAPConfiguration {
  /// Declares the fields for a schedule of rotations, which does not exist yet.
  /// - Parameter rotationPath: the path for rotations by hand, for the error if a request contains a schedule.
  package static func refuseSchedule<R>(in schema: SchemaBuilder<R>, rotationPath: String) {
    let help = "Not supported yet. Use \(rotationPath)."
    let period: Field<TimeSpan> = .duration("rotation_period", help)
    let schedule: Field<String> = .string("rotation_schedule", help).asFreeText
    let window: Field<TimeSpan> = .duration("rotation_window", help)
    schema.show(period.name) { _ in .int(0) }
    schema.show(schedule.name) { _ in .string("") }
    schema.show(window.name) { _ in .int(0) }
    schema.rule(reading: [period.description, schedule.description, window.description]) { _, call in
      let hasPeriod = try (call[period] ?? .zero) > .zero
      let hasSchedule = try !(call[schedule] ?? "").isEmpty
      if hasPeriod && hasSchedule {
        throw EngineError.invalid(
          "mutually exclusive fields rotation_schedule and rotation_period were both specified; only one of them can "
            + "be provided")
      }
      if try (call[window] ?? .zero) > .zero, !hasSchedule {
        throw EngineError.invalid("cannot use rotation_window without rotation_schedule")
      }
      if hasPeriod || hasSchedule {
        throw EngineError.invalid("scheduled rotation is not supported; use \(rotationPath)")
      }
    }
  }

  /// Validates all settings together.
  func check() throws(EngineError) {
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
