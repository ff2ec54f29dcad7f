internal import EngineAPI
internal import Primitives

/// The fields of requests for certificate authorities.
enum AuthorityFields {
  static let kind = Field.string(
    "exported",
    "internal to keep the private key in the mount, exported to return it, too, or existing to use key_ref.")
  static let issuerName = Field.string("issuer_name", "A name for the new issuer, unique in the mount.")
  static let keyName = Field.string("key_name", "A name for the new key, unique in the mount.")
  static let key = Field.string("key_ref", "An existing key: an ID, a name, or default.")
  static let keyType = Field.string("key_type", "The type of the new key: rsa (the default), ec or ed25519.")
  static let keyBits = Field.int("key_bits", "The length of the new key. By default 2048 for rsa, 256 for ec.")
  static let signatureBits = Field.int("signature_bits", "The length of the hash in signatures of RSA keys.")
  static let usesPSS = Field.bool("use_pss", "Use RSA-PSS for signatures of RSA keys.")
  static let managedName = Field.string("managed_key_name", "Not supported.")
  static let managedID = Field.string("managed_key_id", "Not supported.")

  static let notBefore = Field.duration("not_before_duration", "How long before now the certificate begins.")
  static let pathLength = Field.int(
    "max_path_length", "How many authorities may follow this one. By default one less than the issuer, or any number.")
  static let keyUsage = Field.commaStrings("key_usage", "Key usages beside CertSign and CRLSign.")

  static let permittedDomains = Field.commaStrings("permitted_dns_domains", "The domains for certificates.")
  static let excludedDomains = Field.commaStrings("excluded_dns_domains", "Domains without certificates.")
  static let permittedRanges = Field.commaStrings("permitted_ip_ranges", "The addresses for certificates, in CIDR.")
  static let excludedRanges = Field.commaStrings("excluded_ip_ranges", "Addresses without certificates, in CIDR.")
  static let permittedEmails = Field.commaStrings("permitted_email_addresses", "The email addresses or domains.")
  static let excludedEmails = Field.commaStrings("excluded_email_addresses", "Email addresses without certificates.")
  static let permittedURIs = Field.commaStrings("permitted_uri_domains", "The domains of URIs.")
  static let excludedURIs = Field.commaStrings("excluded_uri_domains", "Domains of URIs without certificates.")

  static let newKey = [
    keyName.description, key.description, keyType.description, keyBits.description, managedName.description,
    managedID.description,
  ]
  static let signature = [signatureBits.description, usesPSS.description]
  static let names =
    [
      IssueFields.commonName, IssueFields.names, IssueFields.serialNumber,
    ].map(\.description)
    + [IssueFields.ipAddresses, IssueFields.uris, IssueFields.otherNames].map(\.description) + Subject.fields
    + [IssueFields.excludesCommonName.description]
  static let output = [IssueFields.format.description, IssueFields.keyFormat.description]
  static let certificate =
    [
      IssueFields.ttl.description, IssueFields.notAfter.description, notBefore.description, pathLength.description,
      keyUsage.description, permittedDomains.description, excludedDomains.description,
    ]
    + [permittedRanges, excludedRanges, permittedEmails, excludedEmails, permittedURIs, excludedURIs].map(\.description)
}
