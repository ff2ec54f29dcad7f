internal import EngineAPI
internal import Primitives

/// The fields of requests for leaf certificates.
enum IssueFields {
  static let role = Field.string("role", "The name of the role.")
  static let issuer = Field.string("issuer_ref", "The issuer: an ID, a name, or default. By default the role's.")
  static let commonName = Field.string(
    "common_name",
    """
    The common name, for example a host name. One with commas or spaces needs a role with `allow_any_name=true` \
    and `enforce_hostnames=false`.
    """)
  static let names = Field.string("alt_names", "Host names and email addresses, separated by commas.")
  static let ipAddresses = Field.commaStrings("ip_sans", "IP addresses as alternative names of the certificate.")
  static let uris = Field.commaStrings("uri_sans", "URIs as alternative names, such as SPIFFE IDs.")
  static let otherNames = Field.commaStrings("other_sans", "Other names, as OID;UTF8:value.")
  static let serialNumber = Field.string("serial_number", "The serial number in the subject, not the certificate's.")
  static let userIDs = Field.commaStrings("user_ids", "User IDs in the subject.")
  static let ttl = Field.duration("ttl", "The TTL of the certificate. By default the role's or the mount's.")
  static let notAfter = Field.string(
    "not_after",
    """
    The end of the certificate in RFC 3339, instead of ttl. The role's `max_ttl`, or else the mount's, shortens \
    it, with a warning.
    """)
  static let format = Field.string("format", "pem (the default), der for base64, or pem_bundle for all in one text.")
  static let keyFormat = Field.string(
    "private_key_format", "The format of the private key: der (the default) for that of its type, or pkcs8.")
  static let excludesCommonName = Field.bool(
    "exclude_cn_from_sans", "Do not add the common name to the alternative names.")
  static let removesRoots = Field.bool("remove_roots_from_chain", "Leave self-signed certificates out of ca_chain.")
  static let metadata = Field.string("cert_metadata", "Not supported.")
  static let request = Field.string("csr", "The certificate request in PEM.", required: true).asFreeText

  static let requested = [
    commonName.description, names.description, ipAddresses.description, uris.description, otherNames.description,
    serialNumber.description, userIDs.description, excludesCommonName.description,
  ]
  static let output = [
    ttl.description, notAfter.description, format.description, removesRoots.description, metadata.description,
  ]

  static func lifetime(_ call: Call) throws(EngineError) -> Lifetime.Request {
    Lifetime.Request(ttl: try call[ttl] ?? .zero, notAfter: try call[notAfter] ?? "")
  }
}
