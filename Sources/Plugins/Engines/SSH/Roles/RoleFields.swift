internal import EngineAPI
internal import Primitives

/// The fields of a role.
enum RoleFields {
  static let role = Field.string("role", "The name of the role.")
  static let keyType = Field.string(
    "key_type", "ca for certificates, otp for one-time passwords.", required: true)
  static let defaultUser = Field.string(
    "default_user",
    "The user if the request contains none. Required for roles of type otp. For type ca, allowed_users must contain "
      + "the name.")
  static let defaultUserTemplate = Field.bool(
    "default_user_template", "Whether default_user contains identity templates.")
  static let blocks = Field.string(
    "cidr_list", "otp: the CIDR blocks of the machines, separated by commas.")
  static let excludedBlocks = Field.string("exclude_cidr_list", "otp: the CIDR blocks to exclude from cidr_list.")
  static let port = Field.int("port", "otp: the SSH port that responses contain. 22 by default.")
  static let allowedUsers = Field.string(
    "allowed_users",
    "The allowed users, separated by commas, or * for all. If empty, ca allows no user and otp the default user.")
  static let allowedUsersTemplate = Field.bool(
    "allowed_users_template", "Whether allowed_users contains identity templates.")
  static let allowedDomains = Field.string(
    "allowed_domains", "ca: the allowed domains of host certificates, separated by commas, or * for all.")
  static let allowedDomainsTemplate = Field.bool(
    "allowed_domains_template", "ca: whether allowed_domains contains identity templates.")
  static let ttl = Field.duration("ttl", "ca: the TTL of certificates if the request contains none.")
  static let maxTTL = Field.duration("max_ttl", "ca: the maximum TTL of certificates.")
  static let allowedCriticalOptions = Field.string(
    "allowed_critical_options",
    "ca: the critical options that requests can set, separated by commas. If empty, requests can set all.")
  static let allowedExtensions = Field.string(
    "allowed_extensions", "ca: the extensions that requests can set, separated by commas, or * for all.")
  static let defaultCriticalOptions = Field.keyValues(
    "default_critical_options", "ca: the critical options if the request contains none.")
  static let defaultExtensions = Field.keyValues(
    "default_extensions", "ca: the extensions if the request contains none.")
  static let defaultExtensionsTemplate = Field.bool(
    "default_extensions_template", "ca: whether the values of default_extensions contain identity templates.")
  static let allowsUserCertificates = Field.bool("allow_user_certificates", "ca: whether to sign user certificates.")
  static let allowsHostCertificates = Field.bool("allow_host_certificates", "ca: whether to sign host certificates.")
  static let allowsBareDomains = Field.bool(
    "allow_bare_domains", "ca: whether a host name can be one of allowed_domains itself.")
  static let allowsSubdomains = Field.bool(
    "allow_subdomains", "ca: whether a host name can be a subdomain of allowed_domains.")
  static let allowsKeyIDs = Field.bool("allow_user_key_ids", "ca: whether requests can set the key ID.")
  static let keyIDFormat = Field.string(
    "key_id_format",
    "ca: a template for the key ID, with the variables {{token_display_name}}, {{role_name}} and {{public_key_hash}}."
  ).asFreeText
  static let keyLengths = Field<KeyLengths>(
    "allowed_user_key_lengths", kind: .object, help: "ca: a map from key types to their allowed lengths."
  ) { (raw) throws(FieldMismatch) in try KeyLengths(field: raw) }
  static let algorithmSigner = Field.string(
    "algorithm_signer",
    "ca: the signature algorithm of an RSA key: default, rsa-sha2-256, rsa-sha2-512 or ssh-rsa.")
  static let notBeforeDuration = Field.duration(
    "not_before_duration", "ca: how long before their creation certificates become valid. 30s by default.")
  static let allowsEmptyPrincipals = Field.bool(
    "allow_empty_principals",
    "ca: whether to sign certificates without principals. Some programs accept such a certificate for every user.")
  static let after = Field.string("after", "Start the list after this name.")
  static let limit = Field.int("limit", "The maximum number of names in the list. 0 means no limit.")

  static let all: [FieldDescription] = [
    role.description, keyType.description, defaultUser.description, defaultUserTemplate.description,
    blocks.description, excludedBlocks.description, port.description, allowedUsers.description,
    allowedUsersTemplate.description, allowedDomains.description, allowedDomainsTemplate.description,
    ttl.description, maxTTL.description, allowedCriticalOptions.description, allowedExtensions.description,
    defaultCriticalOptions.description, defaultExtensions.description, defaultExtensionsTemplate.description,
    allowsUserCertificates.description, allowsHostCertificates.description, allowsBareDomains.description,
    allowsSubdomains.description, allowsKeyIDs.description, keyIDFormat.description, keyLengths.description,
    algorithmSigner.description, notBeforeDuration.description, allowsEmptyPrincipals.description,
  ]
}

extension CertificateRole {
  /// A write replaces the role. Fields that the request does not contain get their defaults.
  init(_ call: Call) throws(EngineError) {
    self.init()
    // Certificates ignore these lists, but an invalid list is still an error of the caller.
    try PasswordRole.check(
      blocks: try call[RoleFields.blocks] ?? "", excluded: try call[RoleFields.excludedBlocks] ?? "")
    allowedUsers = try call[RoleFields.allowedUsers] ?? ""
    allowedUsersTemplate = try call[RoleFields.allowedUsersTemplate] ?? false
    allowedDomains = try call[RoleFields.allowedDomains] ?? ""
    allowedDomainsTemplate = try call[RoleFields.allowedDomainsTemplate] ?? false
    defaultUser = try call[RoleFields.defaultUser] ?? ""
    defaultUserTemplate = try call[RoleFields.defaultUserTemplate] ?? false
    ttl = try call[RoleFields.ttl] ?? .zero
    maxTTL = try call[RoleFields.maxTTL] ?? .zero
    allowedCriticalOptions = try call[RoleFields.allowedCriticalOptions] ?? ""
    allowedExtensions = try call[RoleFields.allowedExtensions] ?? ""
    defaultCriticalOptions = try call[RoleFields.defaultCriticalOptions] ?? [:]
    defaultExtensions = try call[RoleFields.defaultExtensions] ?? [:]
    defaultExtensionsTemplate = try call[RoleFields.defaultExtensionsTemplate] ?? false
    allowsUserCertificates = try call[RoleFields.allowsUserCertificates] ?? false
    allowsHostCertificates = try call[RoleFields.allowsHostCertificates] ?? false
    allowsBareDomains = try call[RoleFields.allowsBareDomains] ?? false
    allowsSubdomains = try call[RoleFields.allowsSubdomains] ?? false
    allowsKeyIDs = try call[RoleFields.allowsKeyIDs] ?? false
    keyIDFormat = try call[RoleFields.keyIDFormat] ?? ""
    allowedKeyLengths = try call[RoleFields.keyLengths] ?? KeyLengths()
    let signer = try call[RoleFields.algorithmSigner] ?? ""
    algorithmSigner = signer.isEmpty ? Self.defaultSigner : signer
    notBeforeDuration = try call[RoleFields.notBeforeDuration] ?? Self.defaultNotBefore
    allowsEmptyPrincipals = try call[RoleFields.allowsEmptyPrincipals] ?? false
    try check()
  }
}

extension PasswordRole {
  /// A write replaces the role. Fields that the request does not contain get their defaults.
  init(_ call: Call) throws(EngineError) {
    self.init()
    defaultUser = try call[RoleFields.defaultUser] ?? ""
    defaultUserTemplate = try call[RoleFields.defaultUserTemplate] ?? false
    allowedUsers = try call[RoleFields.allowedUsers] ?? ""
    allowedUsersTemplate = try call[RoleFields.allowedUsersTemplate] ?? false
    blocks = try call[RoleFields.blocks] ?? ""
    excludedBlocks = try call[RoleFields.excludedBlocks] ?? ""
    port = try call[RoleFields.port] ?? Self.defaultPort
    // Clients that always send all fields send 0 for the default.
    if port == 0 { port = Self.defaultPort }
    try check()
  }
}
