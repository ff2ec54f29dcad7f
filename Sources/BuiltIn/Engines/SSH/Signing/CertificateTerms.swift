internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import SSHKeys

/// The request fields for certificates, without the key.
enum CertificateFields {
  static let ttl = Field.duration("ttl", "The TTL of the certificate. By default the role's ttl.")
  static let principals = Field.string(
    "valid_principals", "The users or hosts that the certificate is valid for, separated by commas.")
  static let kind = Field.string("cert_type", "user (the default) or host.")
  static let keyID = Field.string(
    "key_id", "The key ID, which SSH servers write to their logs. The role must allow it.")
  static let criticalOptions = Field.keyValues("critical_options", "Critical options. By default those of the role.")
  static let extensions = Field.keyValues("extensions", "Extensions. By default those of the role.")

  static let all = [
    SSHRole.nameField, ttl.description, principals.description, kind.description, keyID.description,
    criticalOptions.description, extensions.description,
  ]
}

/// The content of a certificate without the key and the serial number. It depends on the request, the role and the
/// caller.
struct CertificateTerms {
  let kind: SSHCertificate.Kind
  let principals: [String]
  let criticalOptions: StringMap<String>
  let extensions: StringMap<String>
  let ttl: TimeSpan
  let warnings: [String]

  init(_ call: Call, role: CertificateRole, settings: MountSettings) throws(EngineError) {
    kind = try Self.kind(call, role)
    let requested = try call[CertificateFields.principals]
    switch kind {
    case .user: principals = try Principals.users(requested, role, call)
    case .host: principals = try Principals.hosts(requested, role, call)
    }
    criticalOptions = try CertificateOptions.criticalOptions(try call[CertificateFields.criticalOptions] ?? [:], role)
    extensions = try CertificateOptions.extensions(try call[CertificateFields.extensions] ?? [:], role, call)
    (ttl, warnings) = try Self.ttl(try call[CertificateFields.ttl] ?? .zero, role, settings)
  }

  private static func kind(_ call: Call, _ role: CertificateRole) throws(EngineError) -> SSHCertificate.Kind {
    switch try call[CertificateFields.kind] ?? "user" {
    case "user":
      if !role.allowsUserCertificates { throw .invalid("cert_type 'user' is not allowed by role") }
      return .user
    case "host":
      if !role.allowsHostCertificates { throw .invalid("cert_type 'host' is not allowed by role") }
      return .host
    default: throw .invalid("cert_type must be either 'user' or 'host'")
    }
  }

  /// The TTL within the maximum TTLs of the role and the mount. A longer TTL in the request is an error; a longer
  /// default is shortened.
  private static func ttl(
    _ requested: TimeSpan, _ role: CertificateRole, _ settings: MountSettings
  ) throws(EngineError) -> (TimeSpan, [String]) {
    let maxTTL = role.maxTTL > .zero ? min(role.maxTTL, settings.maxTTL) : settings.maxTTL
    if requested > .zero {
      guard requested <= maxTTL else { throw .invalid("ttl is larger than maximum allowed \(maxTTL.seconds)") }
      return (requested, [])
    }
    let defaultTTL = role.ttl > .zero ? role.ttl : settings.defaultTTL
    if defaultTTL <= maxTTL { return (defaultTTL, []) }
    if role.ttl == .zero { return (maxTTL, []) }
    return (
      maxTTL,
      [
        "the role's ttl of \"\(EffectiveTTL.brief(defaultTTL))\" exceeds the maximum TTL; the certificate is valid for "
          + "\"\(EffectiveTTL.brief(maxTTL))\""
      ]
    )
  }

  func certificate(for key: PublicKey, keyID: String, serial: UInt64, role: CertificateRole, now: Timestamp)
    -> SSHCertificate
  {
    SSHCertificate(
      key: key, kind: kind, serial: serial, keyID: keyID, principals: principals,
      validAfter: Self.seconds(now - role.notBeforeDuration), validBefore: Self.seconds(now + ttl),
      criticalOptions: criticalOptions, extensions: extensions)
  }

  private static func seconds(_ time: Timestamp) -> UInt64 { UInt64(clamping: time.seconds) }
}

/// Determines the key ID of a certificate, which `sshd` logs for each login.
enum KeyID {
  private static let maximumBytes = 4096

  static func of(
    _ key: PublicKey, _ call: Call, role: CertificateRole, roleName: String
  ) throws(EngineError) -> String {
    let requested = try call[CertificateFields.keyID] ?? ""
    if !requested.isEmpty {
      if !role.allowsKeyIDs { throw .invalid("setting key_id is not allowed by role") }
      return try validated(requested)
    }
    let name = call.principal?.displayName ?? ""
    var format = role.keyIDFormat
    if format.isEmpty {
      format = name.isEmpty ? "vault-{{public_key_hash}}" : "vault-{{token_display_name}}-{{public_key_hash}}"
    }
    // A format that is not a valid template is the key ID itself.
    guard let template = TextTemplate(format) else { return try validated(format) }
    let keyID = template.filled { variable in
      switch variable {
      case "token_display_name": name
      case "role_name": roleName
      case "public_key_hash": Hex.encode(HashFunction.sha256.digest(of: key.blob))
      default: "{{\(variable)}}"
      }
    }
    return try validated(keyID ?? "")
  }

  private static func validated(_ id: String) throws(EngineError) -> String {
    guard id.utf8.count <= maximumBytes, id.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else {
      throw .invalid("the key ID is too long or contains control characters")
    }
    return id
  }
}
