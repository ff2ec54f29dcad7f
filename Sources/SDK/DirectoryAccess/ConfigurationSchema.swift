package import EngineAPI
internal import LDAPClient
internal import Primitives
internal import SecretMemory

/// The fields that configure a directory. The auth method and the secrets engine have them in common.
extension LDAPConfiguration: Record {
  package static let bindPasswordField: Field<String> = .string(
    "bindpass", "The password of binddn. It is never returned.", secret: true)
  package static let userAttributeField: Field<String> = .string(
    "userattr", "The attribute with the name of a user, for example uid.")
  static let userFilterField: Field<String> = .string(
    "userfilter",
    """
    The filter of the search for a user, with {{.UserAttr}} and {{.Username}}. Values are escaped. Other \
    placeholders and a malformed filter are refused.
    """)
  static let groupFilterField: Field<String> = .string(
    "groupfilter",
    """
    The filter of the search for a user's groups, with {{.UserDN}} and {{.Username}}. Values are escaped, and \
    other placeholders are refused. A malformed filter is stored, and reads warn of it.
    """)

  package static let schema: RecordSchema<Self> = RecordSchema("the configuration", durations: .seconds) { ldap in
    // The directory.
    ldap.field(\.url, "url", "The directory's servers, separated by commas, for example ldaps://ldap.example.com.")
      .adjusted { $0.lowercased() }
    ldap.field(\.usesStartTLS, "starttls", "Encrypt connections to ldap:// addresses with StartTLS.")
    ldap.field(\.skipsVerification, "insecure_tls", "Do not verify the directory's certificate. Only for tests.")
    ldap.field(\.authorities, "certificate", "PEM certificates to trust instead of the system's.").freeText()
    ldap.field(\.clientCertificate, "client_tls_cert", "The server's own certificate for the directory, in PEM.")
      .freeText().shown(.never)
    ldap.field(\.clientKey, "client_tls_key", "The private key of client_tls_cert, in PEM.").freeText()
    for (name, path) in [("certificate", \Self.authorities), ("client_tls_cert", \Self.clientCertificate)] {
      ldap.contradiction(
        name, beside: ["url", "rotation_url"], "with an ldap:// url and without starttls=true",
        cure: "set starttls=true or use ldaps://, or passwords travel in the clear"
      ) { !$0[keyPath: path].isEmpty && $0.hasUnencryptedServer }
    }
    ldap.field(\.minTLSVersion, "tls_min_version", "The lowest version of TLS: tls10, tls11, tls12 or tls13.")
    ldap.field(\.maxTLSVersion, "tls_max_version", "The highest version of TLS: tls10, tls11, tls12 or tls13.")
    ldap.field(\.connectTimeout, "connection_timeout", "The time limit for connecting to each server.")
    ldap.field(\.requestTimeout, "request_timeout", "The time limit for each operation.")
    ldap.field(
      \.dereferencing, "dereference_aliases", "When searches follow aliases: never, finding, searching or always.")
    ldap.field(
      \.pageSize, "max_page_size", "The number of entries that a search requests at a time. 0 or -1 means all at once."
    ).within(-1...Int64(Int32.max), "invalid 'max_page_size'")
    ldap.field(\.passwordSchema, "schema", "How rotate-root sets a password: openldap or ad.")

    // The account that searches.
    ldap.field(\.bindName, "binddn", "The name of the account that searches for users and groups.").freeText()
    ldap.field(\.bindPassword, bindPasswordField).freeText()
    ldap.field(\.passwordPolicy, "password_policy", "The password policy for rotate-root.")
    ldap.field(\.rotationURL, "rotation_url", "The servers for rotate-root, if they are others than in url.")
    ldap.field(\.rotationPolicy, "rotation_policy", "Not supported yet.")
    ldap.field(\.disablesRotation, "disable_automated_rotation", "Not supported yet.")

    // Users.
    ldap.field(\.userBase, "userdn", "The entry below which users are, for example ou=people,dc=example,dc=com.")
      .freeText()
    ldap.field(\.userAttribute, userAttributeField)
    ldap.field(\.userFilter, userFilterField).freeText()
    ldap.field(\.searchesAnonymously, "discoverdn", "Search for users anonymously, without binddn.")
    ldap.field(\.principalDomain, "upndomain", "The domain of user principal names. Users then log in as NAME@DOMAIN.")
    ldap.field(
      \.acceptsAccountNames, "enable_samaccountname_login", "With upndomain, also find users by sAMAccountName.")
    ldap.field(
      \.deniesEmptyPasswords,
      .bool("deny_null_bind", "Has no effect: logins without a password are always refused.", deprecated: true))
    ldap.field(
      \.usesUsernameAsAlias, "username_as_alias",
      "Use the name in the directory for the policies in users/, not the typed name.")
    ldap.field(\.isCaseSensitive, "case_sensitive_names", "Distinguish upper and lower case in users/ and groups/.")

    // Groups.
    ldap.field(\.groupBase, "groupdn", "The entry below which groups are. Empty for no groups.").freeText()
    ldap.field(\.groupAttribute, "groupattr", "The attribute with the name of a group.")
    ldap.field(\.groupFilter, groupFilterField).freeText()
    ldap.field(\.searchesGroupsAnonymously, "anonymous_group_search", "Search for groups anonymously.")
    ldap.field(
      \.usesTokenGroups, "use_token_groups", "Read the groups from the user's attribute tokenGroups (Active Directory)."
    )
    ldap.field(
      \.usesOldGroupNames,
      .bool(
        "use_pre111_group_cn_behavior", "Take the name of a group from its DN only if that has CN in upper case.",
        deprecated: true))

    ldap.rule { configuration, _ in try configuration.check() }
  }

  private var hasUnencryptedServer: Bool {
    !usesStartTLS
      && [url, rotationURL].contains { (try? connectionSettings(urls: $0))?.servers.allSatisfy(\.isSecure) == false }
  }
}
