internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters
internal import X509

extension CertMethod {
  static let loginRoleField = Field.string(
    "name", "The role to log in with. Without it, all roles are tried in the order of their names.")

  static func requestedRole(_ call: Call) throws(EngineError) -> String {
    (try call[loginRoleField] ?? "").lowercased()
  }

  func login(_ call: Call) throws -> Reply {
    let configuration = try configuration()
    let match: RoleMatch
    do {
      match = try self.match(call, try Self.requestedRole(call), checksOCSP: true)
    } catch let error as EngineError {
      if let name = try? Self.requestedRole(call), !name.isEmpty, (try? role(name)) != nil {
        call.origin.noteLogin { $0.role = name }
      }
      throw configuration.showsMetadataOnFailures ? Self.withMetadata(error, call) : error
    }
    let certificate = match.certificate
    try match.role.token.checkAddress(of: call)
    guard !certificate.subject.commonName.isEmpty else { throw EngineError.invalid("missing name in alias") }

    var grant = LoginGrant(
      aliasName: certificate.subject.commonName, displayName: match.role.displayName, policies: [])
    match.role.token.fill(&grant)
    grant.metadata = Self.metadata(of: certificate)
    grant.metadata["cert_name"] = match.name
    for type in match.role.metadataExtensions ?? [] {
      guard let found = certificate.extensions.first(where: { $0.type == type }) else { continue }
      // Selectors of policy templates separate names with dots.
      grant.metadata[type.replacing(".", with: "-")] = found.text ?? ""
    }
    if configuration.storesAliasMetadata { grant.aliasMetadata = grant.metadata }
    grant.role = match.name
    grant.internalData = ClientIdentity(certificate).record(role: match.name)
    return Reply(.login(grant))
  }

  /// A token can be renewed while its role still accepts the client's certificate. The certificate may be a new one for
  /// the same key.
  func renew(_ login: LoginGrant, for call: Call?) throws -> LoginGrant {
    guard let call, let name = login.internalData[ClientIdentity.roleMember]?.stringValue else {
      throw EngineError.invalid("the login has no role")
    }
    if try configuration().disablesBinding {
      guard let role = try role(name) else { throw EngineError.invalid("the role no longer exists") }
      return try role.token.renew(login)
    }
    let match: RoleMatch
    do { match = try self.match(call, name, checksOCSP: true) } catch var error as EngineError {
      error.code = .invalidRenewalRequest
      throw error
    }
    guard ClientIdentity(match.certificate).matches(login.internalData) else {
      throw EngineError.invalid("client identity during renewal not matching client identity used during login")
    }
    return try match.role.token.renew(login)
  }

  private static func metadata(of certificate: Certificate) -> StringMap<String> {
    func text(_ identifier: [UInt8]) -> String { identifier.map { Hex.encode([$0]) }.joined(separator: ":") }
    return [
      "common_name": certificate.subject.commonName, "serial_number": certificate.serialNumber.description,
      "subject_key_id": text(certificate.subjectKeyID), "authority_key_id": text(certificate.authorityKeyID),
    ]
  }

  private static func withMetadata(_ error: EngineError, _ call: Call) -> EngineError {
    guard let certificate = try? ClientChain(call).certificate else {
      return error == ClientChain.missingCertificate
        ? .failedLogin("no client certificate found\n" + error.messages.joined()) : error
    }
    var detailed = error
    detailed.data = JSONText(
      JSONObject(metadata(of: certificate).sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }))
    return detailed
  }
}

/// What must be the same when a token is renewed: the client's key and its authority.
private struct ClientIdentity {
  static let roleMember = "role"
  private static let keyMember = "key"
  private static let authorityMember = "authority"

  private let key: String
  private let authority: String

  /// The digest of the key, because the issuer can choose any subject key identifier.
  init(_ certificate: Certificate) {
    key = Base64.encode(HashFunction.sha256.digest(of: certificate.publicKey))
    authority = Base64.encode(certificate.authorityKeyID)
  }

  func record(role: String) -> JSONObject {
    [Self.roleMember: .string(role), Self.keyMember: .string(key), Self.authorityMember: .string(authority)]
  }

  func matches(_ record: JSONObject) -> Bool {
    record[Self.keyMember]?.stringValue == key && record[Self.authorityMember]?.stringValue == authority
  }
}
