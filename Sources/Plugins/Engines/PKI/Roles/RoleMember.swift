internal import EngineAPI
internal import JSONText
internal import Primitives

/// A field of a role: how requests and the stored record set it, and how responses show it.
struct RoleMember: Sendable {
  typealias Path<Value> = WritableKeyPath<Role, Value> & Sendable

  let description: FieldDescription
  let set: @Sendable (inout Role, JSONValue) throws(EngineError) -> Void
  let get: @Sendable (Role) -> JSONValue

  private init<Value>(_ field: Field<Value>, _ path: any Path<Value>, _ json: @escaping @Sendable (Value) -> JSONValue)
  {
    description = field.description
    set = { (role, value) throws(EngineError) in role[keyPath: path] = try field.decode(value) }
    get = { json($0[keyPath: path]) }
  }

  private static func bool(_ name: String, _ path: any Path<Bool>, _ help: String) -> RoleMember {
    RoleMember(.bool(name, help), path) { .bool($0) }
  }
  private static func text(_ name: String, _ path: any Path<String>, _ help: String) -> RoleMember {
    RoleMember(.string(name, help), path) { .string($0) }
  }
  private static func int(_ name: String, _ path: any Path<Int64>, _ help: String) -> RoleMember {
    RoleMember(.int(name, help), path) { .int($0) }
  }
  private static func time(_ name: String, _ path: any Path<TimeSpan>, _ help: String) -> RoleMember {
    RoleMember(.duration(name, help), path) { .int($0.seconds) }
  }
  private static func list(_ name: String, _ path: any Path<[String]>, _ help: String) -> RoleMember {
    RoleMember(.commaStrings(name, help), path) { .strings($0) }
  }

  static let all: [RoleMember] = lifetime + names + subject + keys + usage + storage

  private static let lifetime = [
    time("ttl", \.ttl, "The TTL of certificates if the request has none. By default the mount's."),
    time("max_ttl", \.maxTTL, "The maximum TTL. By default the mount's."),
    time("not_before_duration", \.notBefore, "How long before now certificates begin, for clocks that are slow."),
    text("not_after", \.notAfter, "A fixed end of all certificates, in RFC 3339."),
  ]

  private static let names = [
    list(
      "allowed_domains", \.domains.domains,
      "Domains for certificates. They need allow_bare_domains, allow_subdomains or allow_glob_domains."),
    bool(
      "allowed_domains_template", \.domainsAreTemplates,
      "Whether allowed_domains contain templates such as {{identity.entity.name}}."),
    bool("allow_localhost", \.domains.allowsLocalhost, "Allow localhost and localdomain."),
    bool("allow_bare_domains", \.domains.allowsBareDomains, "Allow the domains themselves."),
    bool("allow_subdomains", \.domains.allowsSubdomains, "Allow names below the domains, including wildcards."),
    bool("allow_glob_domains", \.domains.allowsGlobs, "Allow names that match domains with *."),
    bool("allow_wildcard_certificates", \.domains.allowsWildcards, "Allow names with a wildcard."),
    bool(
      "allow_token_displayname", \.allowsDisplayName, "Allow the display name of the caller's token. Old roles use it."),
    bool("allow_any_name", \.domains.allowsAnyName, "Allow all names."),
    bool("enforce_hostnames", \.domains.enforcesHostNames, "Allow only valid host names and email addresses."),
    bool("allow_ip_sans", \.allowsIPAddresses, "Allow IP addresses."),
    list("allowed_uri_sans", \.allowedURIs, "URIs for certificates. They can contain *."),
    bool("allowed_uri_sans_template", \.urisAreTemplates, "Whether allowed_uri_sans contain templates."),
    list("allowed_other_sans", \.allowedOtherNames, "Other names for certificates: OID;UTF8:value with *, or *."),
    list("allowed_serial_numbers", \.allowedSerialNumbers, "Serial numbers for subjects. They can contain *."),
    list("allowed_user_ids", \.allowedUserIDs, "User IDs for subjects. They can contain *."),
    list(
      "cn_validations", \.commonNameValidations, "What a common name may be: email, hostname or both; or disabled."),
    bool("require_cn", \.requiresCommonName, "Refuse requests without a common name."),
    bool("use_csr_common_name", \.usesRequestCommonName, "Take the common name from the certificate request."),
    bool("use_csr_sans", \.usesRequestNames, "Take the alternative names from the certificate request."),
    text(
      "serial_number_source", \.serialNumberSource,
      "Where the subject's serial number comes from: json, or json-csr to look in the certificate request, too."),
  ]

  private static let subject = [
    list("country", \.subject.country, "The subject's country (C)."),
    list("province", \.subject.province, "The subject's state or province (ST)."),
    list("locality", \.subject.locality, "The subject's locality (L)."),
    list("street_address", \.subject.streetAddress, "The subject's street address."),
    list("postal_code", \.subject.postalCode, "The subject's postal code."),
    list("organization", \.subject.organization, "The subject's organization (O)."),
    list("ou", \.subject.organizationalUnit, "The subject's organizational unit (OU)."),
  ]

  private static let keys = [
    text("key_type", \.keyType, "The type of keys: rsa (the default), ec, ed25519, or any to sign requests only."),
    int(
      "key_bits", \.keyBits, "The length of keys, and the minimum for requests. By default 2048 for rsa, 256 for ec."),
    int("signature_bits", \.signatureBits, "The length of the hash in signatures of RSA issuers."),
    bool("use_pss", \.usesPSS, "Use RSA-PSS for signatures of RSA issuers."),
  ]

  private static let usage = [
    bool("server_flag", \.isForServers, "For TLS servers."),
    bool("client_flag", \.isForClients, "For TLS clients."),
    bool("code_signing_flag", \.isForCode, "For signing code."),
    bool("email_protection_flag", \.isForEmail, "For signing and encrypting email."),
    list("key_usage", \.keyUsage, "Key usages, such as DigitalSignature."),
    list("ext_key_usage", \.extendedKeyUsage, "Extended key usages, such as TimeStamping."),
    list("ext_key_usage_oids", \.extendedKeyUsageIDs, "Extended key usages as object identifiers."),
    RoleMember(policyField, \.policies) { .strings($0) },
    bool("basic_constraints_valid_for_non_ca", \.hasBasicConstraints, "Mark certificates as not belonging to a CA."),
  ]

  private static let policyField = Field<[String]>(
    "policy_identifiers", kind: .strings,
    help: "Certificate policies: object identifiers, or JSON objects with oid, cps and notice.",
    reader: PolicyText.split)

  private static let storage = [
    text("issuer_ref", \.issuer, "The issuer that signs: an ID, a name, or default."),
    bool("no_store", \.isNotStored, "Do not store certificates. They can only be revoked by presenting them."),
    bool("generate_lease", \.hasLease, "Give each certificate a lease, and revoke it with the lease."),
  ]
}

extension Role {
  /// The fields of responses and of the stored record.
  var members: JSONObject {
    JSONObject(members: RoleMember.all.map { .init(name: $0.description.name, value: $0.get(self)) })
  }

  /// Changes the fields that `fields` contains.
  mutating func apply(_ fields: JSONObject) throws(EngineError) {
    for member in RoleMember.all {
      guard let value = fields[member.description.name] else { continue }
      // A null duration means that the field is missing, as in all requests.
      if value.isNull, member.description.kind == .duration { continue }
      try member.set(&self, value)
    }
  }
}
