internal import EngineAPI
internal import Primitives

extension PKIRole: Record {
  static let schema: RecordSchema<PKIRole> = RecordSchema("a PKI role", durations: .seconds) { role in
    // Lifetime.
    role.field(\.ttl, "ttl", "The TTL of certificates if the request has none. By default the mount's.")
    role.field(\.maxTTL, "max_ttl", "The maximum TTL. By default the mount's.")
    role.field(\.notBefore, "not_before_duration", "How long before now certificates begin, for clocks that are slow.")
    role.field(
      \.notAfter, "not_after",
      "The end of certificates whose request has no earlier one, in RFC 3339. It overrides the mount's maximum TTL.")

    // Names.
    role.field(
      \.domains.domains, "allowed_domains",
      "Domains for certificates. They need allow_bare_domains, allow_subdomains or allow_glob_domains.")
    role.field(
      \.domainsAreTemplates, "allowed_domains_template",
      """
      Whether allowed_domains contain templates. To give everybody only their own login name, allow \
      `{{identity.entity.aliases.ACCESSOR.name}}` with `allow_bare_domains`, and turn off `allow_localhost` and \
      `allow_ip_sans`.
      """)
    role.field(\.domains.allowsLocalhost, "allow_localhost", "Allow localhost and localdomain.")
    role.field(\.domains.allowsBareDomains, "allow_bare_domains", "Allow the domains themselves.")
    role.field(\.domains.allowsSubdomains, "allow_subdomains", "Allow names below the domains, including wildcards.")
    role.field(\.domains.allowsGlobs, "allow_glob_domains", "Allow names that match domains with *.")
    role.field(\.domains.allowsWildcards, "allow_wildcard_certificates", "Allow names with a wildcard.")
    role.field(
      \.allowsDisplayName, "allow_token_displayname", "Allow the display name of the caller's token. Old roles use it.")
    role.field(\.domains.allowsAnyName, "allow_any_name", "Allow all names.")
    role.contradiction("allowed_domains", "with allow_any_name=true", cure: "set allow_any_name=false, or no domains") {
      $0.domains.allowsAnyName && $0.domains.domains.contains { !$0.isEmpty }
    }
    role.field(\.domains.enforcesHostNames, "enforce_hostnames", "Allow only valid host names and email addresses.")
    role.field(\.allowsIPAddresses, "allow_ip_sans", "Allow IP addresses.")
    role.field(\.allowedURIs, "allowed_uri_sans", "URIs for certificates. They can contain *.")
    role.field(\.urisAreTemplates, "allowed_uri_sans_template", "Whether allowed_uri_sans contain templates.")
    role.field(\.allowedOtherNames, "allowed_other_sans", "Other names for certificates: OID;UTF8:value with *, or *.")
    role.field(\.allowedSerialNumbers, "allowed_serial_numbers", "Serial numbers for subjects. They can contain *.")
    role.field(\.allowedUserIDs, "allowed_user_ids", "User IDs for subjects. They can contain *.")
    role.field(
      \.commonNameValidations, "cn_validations", "What a common name may be: email, hostname or both; or disabled.")
    role.field(\.requiresCommonName, "require_cn", "Refuse requests without a common name.")
    role.field(\.usesRequestCommonName, "use_csr_common_name", "Take the common name from the certificate request.")
    role.field(\.usesRequestNames, "use_csr_sans", "Take the alternative names from the certificate request.")
    role.field(
      \.serialNumberSource, "serial_number_source",
      "Where the subject's serial number comes from: json, or json-csr to look in the certificate request, too.")
    role.include(\.subject)

    // Keys.
    role.field(\.keyType, "key_type", "The type of keys: rsa (the default), ec, ed25519, or any to sign requests only.")
    role.field(
      \.keyBits, "key_bits", "The length of keys, and the minimum for requests. By default 2048 for rsa, 256 for ec.")
    // Terraform sends the default for RSA, which is the minimum in any case.
    role.contradiction("key_bits", "with key_type=any", cure: "set key_type to rsa or ec, or key_bits=0") {
      $0.keyType == "any" && ![0, KeyKind.defaultBits("rsa")].contains($0.keyBits)
    }
    role.field(\.signatureBits, "signature_bits", "The length of the hash in signatures of RSA issuers.")
    role.field(\.usesPSS, "use_pss", "Use RSA-PSS for signatures of RSA issuers.")

    // Usage.
    role.field(\.isForServers, "server_flag", "For TLS servers.")
    role.field(\.isForClients, "client_flag", "For TLS clients.")
    role.field(\.isForCode, "code_signing_flag", "For signing code.")
    role.field(\.isForEmail, "email_protection_flag", "For signing and encrypting email.")
    role.field(\.keyUsage, "key_usage", "Key usages, such as DigitalSignature.")
    role.contradiction("key_usage", UsageNames.withoutKnownName, cure: "write names such as DigitalSignature") {
      $0.keyUsage.contains { !$0.isEmpty } && UsageNames.keyUsage($0.keyUsage).isEmpty
    }
    role.field(\.extendedKeyUsage, "ext_key_usage", "Extended key usages, such as TimeStamping.")
    role.field(\.extendedKeyUsageIDs, "ext_key_usage_oids", "Extended key usages as object identifiers.")
    role.field(\.policies, policyField)
    role.field(
      \.hasBasicConstraints, "basic_constraints_valid_for_non_ca", "Mark certificates as not belonging to a CA.")

    // Storage.
    role.field(\.issuer, "issuer_ref", "The issuer that signs: an ID, a name, or default.")
    role.field(\.isNotStored, "no_store", "Do not store certificates. They can only be revoked by presenting them.")
    role.field(\.hasLease, "generate_lease", "Give each certificate a lease, and revoke it with the lease.")
  }

  private static let policyField: Field<[String]> = Field(
    "policy_identifiers", kind: .strings,
    help: "Certificate policies: object identifiers, or JSON objects with oid, cps and notice.",
    reader: CertificatePolicyText.split)
}
