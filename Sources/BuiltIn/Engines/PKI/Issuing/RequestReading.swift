internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

extension CertificateSigningRequest {
  /// Reads the field `csr`.
  init(_ call: Call) throws(EngineError) {
    let text = try call[IssueFields.request] ?? ""
    if text.isEmpty { throw .invalid("\"csr\" is empty") }
    // Other implementations do not accept blanks before the first line.
    let hasBeginning = text.hasPrefix("-----BEGIN") || text.contains("\n-----BEGIN")
    guard hasBeginning, let block = PEM.first(in: text) else { throw .invalid("csr contains no data") }
    do throws(MalformedStructure) { try self.init(der: block.bytes) } catch {
      throw .invalid("certificate request could not be parsed: \(error)")
    }
  }

  /// Refuses weak keys, and requests that the key's owner has not signed.
  func checkKey() throws(EngineError) -> AsymmetricKey.Kind {
    guard let kind = try? AsymmetricKey(subjectPublicKeyInfo: publicKey).kind else {
      throw .invalid("the type of the request's key is not supported")
    }
    if case .rsa(let bits) = kind, bits < 2048 {
      throw .invalid("RSA keys < 2048 bits are unsafe and not supported")
    }
    try PublicKeyForm(subjectPublicKeyInfo: publicKey).check("the request's key")
    if !hasValidSignature { throw .invalid("request signature invalid") }
    return kind
  }

  func check(for role: PKIRole) throws(EngineError) {
    let kind = try checkKey()
    if role.keyType == "any" { return }
    guard kind.typeName == role.keyType else { throw .invalid("role requires keys of type \(role.keyType)") }
    if kind.bits < role.keyBits {
      throw .invalid("role requires a minimum of a \(role.keyBits)-bit key, but CSR's key is \(kind.bits) bits")
    }
  }
}

extension LeafRequest {
  /// The request's fields.
  init(_ call: Call) throws(EngineError) {
    commonName = try call[IssueFields.commonName] ?? ""
    serialNumber = try call[IssueFields.serialNumber] ?? ""
    userIDs = (try call[IssueFields.userIDs] ?? []).filter { !$0.isEmpty }
    excludesCommonName = try call[IssueFields.excludesCommonName] ?? false
    try names.addNames(of: call)
  }

  /// Names from a certificate request, as far as the role takes them from there. All others are those of the fields.
  mutating func take(from request: CertificateSigningRequest, role: PKIRole) {
    if role.usesRequestCommonName, !request.subject.commonName.isEmpty { commonName = request.subject.commonName }
    if role.usesRequestNames {
      source = .certificateRequest
      names = request.alternativeNames
      // Only people give directory names a meaning, and no role can allow them.
      names.directoryNames = []
    }
    typealias Kind = DistinguishedName.AttributeType
    if serialNumber.isEmpty, role.serialNumberSource != "json" {
      serialNumber = request.subject.values(of: Kind.serialNumber).last ?? ""
    }
    if userIDs.isEmpty { userIDs = request.subject.values(of: Kind.userID) }
  }

  /// Warnings about fields that do not count.
  static func ignoredFields(_ call: Call, role: PKIRole) throws(EngineError) -> [String] {
    var warnings: [String] = []
    if role.usesRequestCommonName, !(try call[IssueFields.commonName] ?? "").isEmpty {
      warnings.append(ignored("common_name", "use_csr_common_name"))
    }
    if role.usesRequestNames, !(try call[IssueFields.names] ?? "").isEmpty {
      warnings.append(ignored("alt_names", "use_csr_sans"))
    }
    return warnings
  }

  private static func ignored(_ field: String, _ setting: String) -> String {
    "the \(field) field was provided but the role is set with \"\(setting)\" set to true"
  }
}

extension AlternativeNames {
  /// Adds the names in the fields of a request.
  mutating func addNames(of call: Call) throws(EngineError) {
    try add(list: try call[IssueFields.names] ?? "")
    try add(ipAddresses: try call[IssueFields.ipAddresses] ?? [])
    try add(uris: try call[IssueFields.uris] ?? [])
    var others: [OtherNameText] = []
    for text in try call[IssueFields.otherNames] ?? [] where !text.isEmpty {
      do throws(OtherNameText.Malformed) { others.append(try OtherNameText(text)) } catch {
        throw .invalid("could not parse requested other SAN: \(error)")
      }
    }
    try add(otherNames: others)
  }
}
