internal import JSONText
internal import Primitives
internal import X509

/// What certificates may contain, and for how long they are valid.
struct PKIRole: Sendable, Equatable {
  // Lifetime. Zero means the mount's value.
  var ttl = TimeSpan.zero
  var maxTTL = TimeSpan.zero
  var notBefore = TimeSpan.seconds(30)
  /// A fixed end in RFC 3339, or empty.
  var notAfter = ""

  // Names.
  var domains = DomainRules()
  var domainsAreTemplates = false
  var allowsDisplayName = false
  var allowsIPAddresses = true
  var allowedURIs: [String] = []
  var urisAreTemplates = false
  var allowedOtherNames: [String] = []
  var allowedSerialNumbers: [String] = []
  var allowedUserIDs: [String] = []
  var commonNameValidations = ["email", "hostname"]
  var requiresCommonName = true
  var usesRequestCommonName = true
  var usesRequestNames = true
  /// `json-csr` or `json`. Empty means the first.
  var serialNumberSource = "json-csr"
  /// Without a common name, serial number and user IDs, which belong to the request.
  var subject = Subject()

  // Keys.
  var keyType = "rsa"
  var keyBits: Int64 = 0
  var signatureBits: Int64 = 0
  var usesPSS = false

  // Usage.
  var isForServers = true
  var isForClients = true
  var isForCode = false
  var isForEmail = false
  var keyUsage = ["DigitalSignature", "KeyAgreement", "KeyEncipherment"]
  var extendedKeyUsage: [String] = []
  var extendedKeyUsageIDs: [String] = []
  var policies: [String] = []
  var hasBasicConstraints = false

  /// An ID, a name, or `default`.
  var issuer = "default"
  var isNotStored = false
  var hasLease = false

  /// For requests whose names were validated in another way: the certificate has all names of the request.
  static let anyNames: PKIRole = {
    var role = PKIRole()
    role.domains.allowsAnyName = true
    role.domains.enforcesHostNames = false
    role.allowedURIs = ["*"]
    role.allowedOtherNames = ["*"]
    role.allowedUserIDs = ["*"]
    role.allowedSerialNumbers = ["*"]
    role.commonNameValidations = ["disabled"]
    role.requiresCommonName = false
    role.keyType = "any"
    return role
  }()
}
