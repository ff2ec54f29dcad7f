internal import Primitives

/// `seal "transit"`: a key of another server's transit engine.
package struct TransitSealStanza: Sendable, Equatable {
  package var address: String
  /// Never log it.
  package var token: String
  package var keyName: String
  package var mountPath: String
  package var namespace = ""
  package var disableRenewal = false
  /// Files in PEM format; empty for none.
  package var caFile = ""
  package var certificateFile = ""
  package var keyFile = ""
  package var serverName = ""
  package var skipsVerification = false
}

/// `seal "awskms"`: a key of AWS KMS.
package struct AWSKMSSealStanza: Sendable, Equatable {
  package var keyID: String
  /// Nil for that of the profile in the shared files of AWS.
  package var region: String?
  /// Nil for the region's own address.
  package var endpoint: String?
  /// Empty if the environment, the pod or the machine has the credentials. Never log them.
  package var accessKey = ""
  package var secretKey = ""
  package var sessionToken = ""
  /// A profile in a file like `~/.aws/credentials`.
  package var credentialsFile = ""
  package var profile = ""
  /// A role to assume, with the web identity token in the file or with the other credentials.
  package var role = ""
  package var sessionName = ""
  package var tokenFile = ""
  /// Variables that are set, but must not replace the credentials of this stanza.
  package var ignoredVariables: [String] = []
}

/// Reads the stanzas of seals whose key another system keeps. The environment can complete and override them, as in
/// Vault.
struct RemoteSealReader {
  let environment: StringMap<String>
  /// Whether variables only complete a stanza.
  let prefersStanza: Bool

  func transit(_ stanza: Stanza) throws(ConfigurationError) -> TransitSealStanza {
    // A server's environment often has VAULT_ADDR and VAULT_TOKEN for commands, so the stanza comes first for the
    // connection.
    let connection = { (key: String, name: String) throws(ConfigurationError) in
      try text(stanza, key) ?? variable(name)
    }
    func required(_ key: String, _ value: String?, _ name: String) throws(ConfigurationError) -> String {
      guard let value else {
        throw stanza.error("\"\(key)\" is required, here or in \(name)\(stanza.unknownKeys(Self.transitKeys))")
      }
      return value
    }
    var seal = TransitSealStanza(
      address: try required("address", try connection("address", "VAULT_ADDR"), "VAULT_ADDR"),
      token: try required("token", try connection("token", "VAULT_TOKEN"), "VAULT_TOKEN"),
      keyName: try required(
        "key_name", try overridden(stanza, "key_name", "VAULT_TRANSIT_SEAL_KEY_NAME"), "VAULT_TRANSIT_SEAL_KEY_NAME"),
      mountPath: try required(
        "mount_path", try overridden(stanza, "mount_path", "VAULT_TRANSIT_SEAL_MOUNT_PATH"),
        "VAULT_TRANSIT_SEAL_MOUNT_PATH"))
    guard ParsedURL(seal.address).isHTTP else {
      throw stanza.error("\"address\" must begin with https:// or http://", at: "address")
    }
    seal.namespace = try connection("namespace", "VAULT_NAMESPACE") ?? ""
    let isDisabled = try stanza.bool("disable_renewal")
    seal.disableRenewal = choose(isDisabled, or: try flag("VAULT_TRANSIT_SEAL_DISABLE_RENEWAL")) ?? false
    seal.caFile = try connection("tls_ca_cert", "VAULT_CACERT") ?? ""
    seal.certificateFile = try connection("tls_client_cert", "VAULT_CLIENT_CERT") ?? ""
    seal.keyFile = try connection("tls_client_key", "VAULT_CLIENT_KEY") ?? ""
    seal.serverName = try connection("tls_server_name", "VAULT_TLS_SERVER_NAME") ?? ""
    let skipsVerification = try flag("VAULT_SKIP_VERIFY")
    seal.skipsVerification = try stanza.bool("tls_skip_verify") ?? skipsVerification ?? false
    return seal
  }

  func awsKMS(_ stanza: Stanza) throws(ConfigurationError) -> AWSKMSSealStanza {
    guard let keyID = try overridden(stanza, "kms_key_id", "VAULT_AWSKMS_SEAL_KEY_ID") else {
      throw stanza.error(
        "\"kms_key_id\" is required, here or in VAULT_AWSKMS_SEAL_KEY_ID\(stanza.unknownKeys(Self.awsKMSKeys))")
    }
    let region = try text(stanza, "region") ?? Self.region(ofKey: keyID)
    var seal = AWSKMSSealStanza(
      keyID: keyID, region: choose(region, or: variable("AWS_REGION") ?? variable("AWS_DEFAULT_REGION")))
    seal.endpoint =
      try overridden(stanza, "endpoint", "AWS_KMS_ENDPOINT") ?? variable("AWS_ENDPOINT_URL_KMS")
      ?? variable("AWS_ENDPOINT_URL")
    seal.accessKey = try stanza.string("access_key") ?? ""
    seal.secretKey = try stanza.string("secret_key") ?? ""
    seal.sessionToken = try stanza.string("session_token") ?? ""
    if seal.accessKey.isEmpty != seal.secretKey.isEmpty {
      throw stanza.error("\"access_key\" and \"secret_key\" must be set together")
    }
    seal.credentialsFile = try stanza.string("shared_creds_filename") ?? ""
    seal.profile = try stanza.string("shared_creds_profile") ?? ""
    seal.role = try stanza.string("role_arn") ?? ""
    seal.sessionName = try stanza.string("role_session_name") ?? ""
    seal.tokenFile = try stanza.string("web_identity_token_file") ?? ""
    if !seal.tokenFile.isEmpty, seal.role.isEmpty, variable("AWS_ROLE_ARN") == nil {
      throw stanza.error("\"web_identity_token_file\" needs \"role_arn\"", at: "web_identity_token_file")
    }
    if prefersStanza {
      let namesCredentials = [seal.accessKey, seal.credentialsFile, seal.profile, seal.tokenFile]
        .contains { !$0.isEmpty }
      var names: [String] = namesCredentials ? ["AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY"] : []
      if !seal.profile.isEmpty { names.append("AWS_PROFILE") }
      seal.ignoredVariables = names.filter { variable($0) != nil }
    }
    return seal
  }

  /// As in Vault, an empty text is the same as none.
  func text(_ stanza: Stanza, _ key: String) throws(ConfigurationError) -> String? {
    try stanza.string(key).flatMap { $0.isEmpty ? nil : $0 }
  }

  /// The value of the stanza or that of the environment, whichever has precedence and is set.
  func choose<Value>(_ configured: Value?, or variable: Value?) -> Value? {
    prefersStanza ? configured ?? variable : variable ?? configured
  }

  func overridden(_ stanza: Stanza, _ key: String, _ name: String) throws(ConfigurationError) -> String? {
    choose(try text(stanza, key), or: variable(name))
  }

  /// A value that the stanza or the variable must have.
  func required(
    _ stanza: Stanza, _ key: String, _ name: String, _ keys: StringMap<KeySupport>
  ) throws(ConfigurationError) -> String {
    if let value = try overridden(stanza, key, name) { return value }
    throw stanza.error("\"\(key)\" is required, here or in \(name)\(stanza.unknownKeys(keys))")
  }

  /// `arn:aws:kms:REGION:ACCOUNT:key/ID`.
  private static func region(ofKey id: String) -> String? {
    let parts = id.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
    guard id.hasPrefix("arn:"), parts.count > 4, !parts[3].isEmpty else { return nil }
    return String(decoding: parts[3], as: UTF8.self)
  }

  func variable(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }

  func flag(_ name: String) throws(ConfigurationError) -> Bool? {
    switch variable(name)?.lowercased() {
    case nil: return nil
    case "1", "t", "true": return true
    case "0", "f", "false": return false
    default: throw ConfigurationError(message: "\(name) must be true or false")
    }
  }

  static let transitKeys = keySupport(
    used: SealReader.automaticKeys,
    [
      "address": "The URL of the server with the transit engine. Required. Default: `VAULT_ADDR`.",
      "token": "A token that may encrypt and decrypt with the key. Required. Default: `VAULT_TOKEN`.",
      "key_name": "The name of the key. Required. Variable: `VAULT_TRANSIT_SEAL_KEY_NAME`.",
      "mount_path": "The path of the transit engine. Required. Variable: `VAULT_TRANSIT_SEAL_MOUNT_PATH`.",
      "namespace": "The namespace of the transit engine. Default: `VAULT_NAMESPACE`.",
      "disable_renewal": "Does not renew the token. Default: `false`. Variable: `VAULT_TRANSIT_SEAL_DISABLE_RENEWAL`.",
      "tls_ca_cert": "A file with the CA of that server's certificate. Default: `VAULT_CACERT`.",
      "tls_client_cert": "A file with a client certificate. Default: `VAULT_CLIENT_CERT`.",
      "tls_client_key": "A file with the key of the client certificate. Default: `VAULT_CLIENT_KEY`.",
      "tls_server_name": "The name to verify in that server's certificate. Default: `VAULT_TLS_SERVER_NAME`.",
      "tls_skip_verify": "Accepts any certificate. Never use this in production. Default: `VAULT_SKIP_VERIFY`.",
    ])
  static let awsKMSKeys = keySupport(
    used: SealReader.automaticKeys,
    [
      "kms_key_id": "The ID, ARN or alias of the key. Required. Variable: `VAULT_AWSKMS_SEAL_KEY_ID`.",
      "region":
        "The key's region. Default: that of its ARN, or of the profile, or `us-east-1`. Variable: `AWS_REGION`.",
      "endpoint": "The URL of KMS. Default: that of the region. Variable: `AWS_KMS_ENDPOINT`.",
      "access_key": "The ID of an access key. Default: the credentials of the environment, the pod or the machine.",
      "secret_key": "The secret of `access_key`.",
      "session_token": "The session token of a temporary `access_key`.",
      "shared_creds_filename": "A file like `~/.aws/credentials`.",
      "shared_creds_profile": "The profile in that file.",
      "role_arn": "A role, which the server assumes with its other credentials or with `web_identity_token_file`.",
      "role_session_name": "The name of the session with `role_arn`.",
      "web_identity_token_file": "A file with an OIDC token that may assume `role_arn`.",
    ])
}
