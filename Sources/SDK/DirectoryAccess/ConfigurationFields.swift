package import EngineAPI
internal import Primitives
internal import SecretMemory

/// The fields that configure a directory. The auth method and the secrets engine have them in common.
package enum ConfigurationFields {
  static let url = Field.string(
    "url", "The directory's servers, separated by commas, for example ldaps://ldap.example.com.")
  static let minTLSVersion = Field.string("tls_min_version", "The lowest version of TLS: tls10, tls11, tls12 or tls13.")
  static let maxTLSVersion = Field.string(
    "tls_max_version", "The highest version of TLS: tls10, tls11, tls12 or tls13.")
  static let authorities = Field.string("certificate", "PEM certificates to trust instead of the system's.").asFreeText
  static let clientCertificate = Field.string(
    "client_tls_cert", "The server's own certificate for the directory, in PEM."
  ).asFreeText
  static let clientKey = Field.string("client_tls_key", "The private key of client_tls_cert, in PEM.", secret: true)
    .asFreeText
  package static let bindPassword = Field.string(
    "bindpass", "The password of binddn. It is never returned.", secret: true
  ).asFreeText
  package static let userAttribute = Field.string("userattr", "The attribute with the name of a user, for example uid.")
  static let userFilter = Field.string(
    "userfilter", "The filter of the search for a user, with {{.UserAttr}} and {{.Username}}."
  ).asFreeText
  static let groupFilter = Field.string(
    "groupfilter", "The filter of the search for a user's groups, with {{.UserDN}} and {{.Username}}."
  ).asFreeText
  static let pageSize = Field.int(
    "max_page_size", "The number of entries that a search requests at a time. 0 or -1 means all at once.")
  static let schema = Field.string("schema", "How rotate-root sets a password: openldap or ad.")
  static let rotationPeriod = Field.duration("rotation_period", "Not supported yet. Use config/rotate-root.")
  static let rotationSchedule = Field.string("rotation_schedule", "Not supported yet. Use config/rotate-root.")
    .asFreeText
  static let rotationWindow = Field.duration("rotation_window", "Not supported yet.")
  static let rotationPolicy = Field.string("rotation_policy", "Not supported yet.")
  static let disablesRotation = Field.bool("disable_automated_rotation", "Not supported yet.")

  package static var all: [FieldDescription] {
    LDAPConfiguration.texts.map { $0.field.description } + LDAPConfiguration.flags.map { $0.field.description }
      + LDAPConfiguration.spans.map { $0.field.description } + LDAPConfiguration.secrets.map { $0.field.description }
      + [
        clientCertificate.description, pageSize.description, rotationPeriod.description, rotationSchedule.description,
        rotationWindow.description,
      ]
  }
}

/// Which field belongs to which setting.
extension LDAPConfiguration {
  typealias Setting<Value: Sendable, Stored> = (field: Field<Value>, path: WritableKeyPath<LDAPConfiguration, Stored>)

  static var texts: [Setting<String, String>] {
    [
      (ConfigurationFields.url, \.url), (ConfigurationFields.minTLSVersion, \.minTLSVersion),
      (ConfigurationFields.maxTLSVersion, \.maxTLSVersion), (ConfigurationFields.authorities, \.authorities),
      (
        .string("dereference_aliases", "When searches follow aliases: never, finding, searching or always."),
        \.dereferencing
      ),
      (ConfigurationFields.schema, \.schema), (ConfigurationFields.rotationPolicy, \.rotationPolicy),
      (.string("binddn", "The name of the account that searches for users and groups.").asFreeText, \.bindName),
      (.string("password_policy", "The password policy for rotate-root."), \.passwordPolicy),
      (.string("rotation_url", "The servers for rotate-root, if they are others than in url."), \.rotationURL),
      (
        .string("userdn", "The entry below which users are, for example ou=people,dc=example,dc=com.").asFreeText,
        \.userBase
      ),
      (ConfigurationFields.userAttribute, \.userAttribute), (ConfigurationFields.userFilter, \.userFilter),
      (
        .string("upndomain", "The domain of user principal names. Users then log in as NAME@DOMAIN."), \.principalDomain
      ),
      (.string("groupdn", "The entry below which groups are. Empty for no groups.").asFreeText, \.groupBase),
      (.string("groupattr", "The attribute with the name of a group."), \.groupAttribute),
      (ConfigurationFields.groupFilter, \.groupFilter),
    ]
  }

  static var flags: [Setting<Bool, Bool>] {
    [
      (.bool("starttls", "Encrypt connections to ldap:// addresses with StartTLS."), \.usesStartTLS),
      (.bool("insecure_tls", "Do not verify the directory's certificate. Only for tests."), \.skipsVerification),
      (ConfigurationFields.disablesRotation, \.disablesRotation),
      (.bool("discoverdn", "Search for users anonymously, without binddn."), \.searchesAnonymously),
      (
        .bool("enable_samaccountname_login", "With upndomain, also find users by sAMAccountName."),
        \.acceptsAccountNames
      ),
      (
        .bool("deny_null_bind", "Has no effect: logins without a password are always refused.", deprecated: true),
        \.deniesEmptyPasswords
      ),
      (
        .bool("username_as_alias", "Use the name in the directory for the policies in users/, not the typed name."),
        \.usesUsernameAsAlias
      ),
      (.bool("case_sensitive_names", "Distinguish upper and lower case in users/ and groups/."), \.isCaseSensitive),
      (.bool("anonymous_group_search", "Search for groups anonymously."), \.searchesGroupsAnonymously),
      (
        .bool("use_token_groups", "Read the groups from the user's attribute tokenGroups (Active Directory)."),
        \.usesTokenGroups
      ),
      (
        .bool(
          "use_pre111_group_cn_behavior", "Take the name of a group from its DN only if that has CN in upper case.",
          deprecated: true), \.usesOldGroupNames
      ),
    ]
  }

  static var spans: [Setting<TimeSpan, TimeSpan>] {
    [
      (.duration("connection_timeout", "The time limit for connecting to each server."), \.connectTimeout),
      (.duration("request_timeout", "The time limit for each operation."), \.requestTimeout),
    ]
  }

  static var secrets: [Setting<String, SecretBytes?>] {
    [(ConfigurationFields.bindPassword, \.bindPassword), (ConfigurationFields.clientKey, \.clientKey)]
  }
}
