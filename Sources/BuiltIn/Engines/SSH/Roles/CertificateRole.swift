internal import EngineAPI
internal import Primitives
internal import SSHKeys

/// A role with `key_type=ca`, which signs certificates. It stores lists as the request contained them.
struct CertificateRole: Record {
  var users: RoleUsers = RoleUsers()
  var allowedDomains = ""
  var allowedDomainsTemplate = false
  var ttl = TimeSpan.zero
  var maxTTL = TimeSpan.zero
  var allowedCriticalOptions = ""
  var allowedExtensions = ""
  var defaultCriticalOptions: StringMap<String> = [:]
  var defaultExtensions: StringMap<String> = [:]
  var defaultExtensionsTemplate = false
  var allowsUserCertificates = false
  var allowsHostCertificates = false
  var allowsBareDomains = false
  var allowsSubdomains = false
  var allowsKeyIDs = false
  var keyIDFormat = ""
  var allowedKeyLengths = KeyLengths()
  var algorithmSigner = CertificateRole.defaultSigner
  var notBeforeDuration: TimeSpan = .seconds(30)
  var allowsEmptyPrincipals = false

  static let defaultSigner = "default"
  private static let signers: StringSet = ["default", "ssh-rsa", "rsa-sha2-256", "rsa-sha2-512"]

  /// Nil for the default algorithm of the authority's key.
  var signatureAlgorithm: SSHSignatureAlgorithm? { SSHSignatureAlgorithm(rawValue: algorithmSigner) }

  private func check() throws(EngineError) {
    if !allowsUserCertificates && !allowsHostCertificates {
      throw .invalid("Either 'allow_user_certificates' or 'allow_host_certificates' must be set to 'true'")
    }
    if ttl > .zero, maxTTL > .zero, ttl > maxTTL {
      throw .invalid("\"ttl\" value must be less than \"max_ttl\" when both are specified")
    }
    guard Self.signers.contains(algorithmSigner) else {
      throw .list(status: 400, ["unknown algorithm signer \"\(algorithmSigner)\""])
    }
    if users.defaultIsTemplate { try Self.checkTemplates([users.defaultName], of: "default_user") }
    if users.allowedIsTemplate { try Self.checkTemplates(NameList.split(users.allowed), of: "allowed_users") }
    if allowedDomainsTemplate { try Self.checkTemplates(NameList.split(allowedDomains), of: "allowed_domains") }
    if defaultExtensionsTemplate { try Self.checkTemplates(Array(defaultExtensions.values), of: "default_extensions") }
    try CertificateOptions.check(defaultCriticalOptions)
    try CertificateOptions.check(defaultExtensions)
  }

  private static func checkTemplates(_ texts: [String], of field: String) throws(EngineError) {
    for text in texts where TextTemplate(text) == nil {
      throw .invalid("\(field) contains a template with unbalanced braces")
    }
  }
}

extension CertificateRole {
  static let schema: RecordSchema<CertificateRole> = RecordSchema("an SSH role", durations: .seconds) { role in
    // Certificates ignore these lists, but an invalid list is still an error of the caller.
    role.rule { _, call in _ = try Machines(from: call) }
    role.include(\.users)
    role.field(
      \.allowedDomains, "allowed_domains",
      "ca: the allowed domains of host certificates, separated by commas, or * for all.")
    role.field(
      \.allowedDomainsTemplate, "allowed_domains_template", "ca: whether allowed_domains contains identity templates.")
    role.field(\.ttl, "ttl", "ca: the TTL of certificates if the request contains none.")
    role.field(\.maxTTL, "max_ttl", "ca: the maximum TTL of certificates.")
    role.field(
      \.allowedCriticalOptions, "allowed_critical_options",
      "ca: the critical options that requests can set, separated by commas. If empty, requests can set all.")
    role.field(
      \.allowedExtensions, "allowed_extensions",
      "ca: the extensions that requests can set, separated by commas, or * for all.")
    role.field(
      \.defaultCriticalOptions, "default_critical_options", "ca: the critical options if the request contains none.")
    role.field(\.defaultExtensions, "default_extensions", "ca: the extensions if the request contains none.")
    role.field(
      \.defaultExtensionsTemplate, "default_extensions_template",
      "ca: whether the values of default_extensions contain identity templates.")
    role.field(\.allowsUserCertificates, "allow_user_certificates", "ca: whether to sign user certificates.")
    role.field(\.allowsHostCertificates, "allow_host_certificates", "ca: whether to sign host certificates.")
    role.field(
      \.allowsBareDomains, "allow_bare_domains", "ca: whether a host name can be one of allowed_domains itself.")
    role.field(\.allowsSubdomains, "allow_subdomains", "ca: whether a host name can be a subdomain of allowed_domains.")
    role.field(\.allowsKeyIDs, "allow_user_key_ids", "ca: whether requests can set the key ID.")
    role.field(
      \.keyIDFormat, "key_id_format",
      "ca: a template for the key ID, with the variables {{token_display_name}}, {{role_name}} and {{public_key_hash}}."
    ).freeText()
    role.field(
      \.allowedKeyLengths, "allowed_user_key_lengths",
      "ca: a map from key types to their allowed lengths. For example: `{\"ed25519\": 0, \"rsa\": [3072, 4096]}`.")
    role.field(
      \.algorithmSigner, "algorithm_signer",
      "ca: the signature algorithm of an RSA key: default, rsa-sha2-256, rsa-sha2-512 or ssh-rsa."
    ).adjusted { $0.isEmpty ? defaultSigner : $0 }
    role.field(
      \.notBeforeDuration, "not_before_duration",
      "ca: how long before their creation certificates become valid. 30s by default.")
    role.field(
      \.allowsEmptyPrincipals, "allow_empty_principals",
      "ca: whether to sign certificates without principals. Some programs accept such a certificate for every user.")
    role.rule { role, _ in try role.check() }
  }
}
