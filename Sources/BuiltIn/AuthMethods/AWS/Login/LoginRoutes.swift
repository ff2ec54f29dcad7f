internal import EngineAPI
internal import JSONText
internal import Primitives

private enum Fields {
  static let role = Field.string(
    "role", "The role to log in with. By default, the name of the user or role in AWS, or the image of the machine.")

  // For the type `iam`.
  static let method = Field.string("iam_http_request_method", "The method of the signed request: POST.")
  static let url = Field.string("iam_request_url", "The URL of the signed request, in base64.")
  static let body = Field.string("iam_request_body", "The body of the signed request, in base64.")
  static let headers = Field.string(
    "iam_request_headers", "The headers of the signed request, as a JSON object in base64.", secret: true)

  // For the type `ec2`.
  static let pkcs7 = Field.string(
    "pkcs7", "The identity document of the machine with its signature: pkcs7 or rsa2048 of its metadata.",
    secret: true)
  static let identity = Field.string("identity", "The identity document itself, in base64, instead of pkcs7.")
  static let signature = Field.string("signature", "The signature of identity.", secret: true)
  static let nonce = Field.string(
    "nonce",
    "What the machine must know to log in again. Without this field, the response has one. An empty text means that "
      + "the machine cannot log in again.", secret: true)

  static let all = [
    role.description.asIdentifier, method.description, url.description, body.description, headers.description,
    pkcs7.description, identity.description, signature.description, nonce.description,
  ]
}

extension AWSMethod {
  static let roleNameKey = "role"

  static let loginRoutes: [Route<AWSMethod>] = [
    Route(
      "login", traits: .login, outbound: [.update], fields: Fields.all,
      summary: "Log in with a signed GetCallerIdentity request, or with the identity document of a machine",
      [
        .update: { engine, call in
          var reply = try engine.logIn(call)
          // A request without a role gets the one that is named after the caller. Quotas must know it.
          if case .login(var grant) = reply.content {
            grant.role = grant.internalData[roleNameKey]?.stringValue
            reply.content = .login(grant)
          }
          return reply
        }
      ])
  ]

  private func logIn(_ call: Call) throws -> Reply {
    let signed = try [Fields.method, Fields.url, Fields.body, Fields.headers].map { try call[$0] ?? "" }
    let pkcs7 = try call[Fields.pkcs7] ?? ""
    let document = try (call[Fields.identity] ?? "", call[Fields.signature] ?? "")
    let role = try call[Fields.role] ?? ""
    let isMachine = !pkcs7.isEmpty || !document.0.isEmpty || !document.1.isEmpty
    guard isMachine else {
      if signed.contains("") { throw EngineError.invalid("didn't supply required authentication values") }
      return try logInPrincipal(signed, role: role, call)
    }
    if signed.contains(where: { !$0.isEmpty }) {
      throw EngineError.invalid("supplied auth values for both ec2 and iam auth types")
    }
    let identity: IdentityDocument
    if pkcs7.isEmpty {
      identity = try IdentityDocument(
        identity: document.0, signature: document.1, try certificates(.identity))
    } else {
      guard document.0.isEmpty, document.1.isEmpty else {
        throw EngineError.invalid("supply either pkcs7, or identity and signature")
      }
      identity = try IdentityDocument(pkcs7: pkcs7, try certificates(.pkcs7))
    }
    return try logInMachine(identity, role: role, nonce: try call[Fields.nonce], call)
  }

  /// The role of a login.
  func loginRole(_ name: String, _ kind: AWSRole.Kind, _ call: Call) throws -> AWSRole {
    guard let role = try roles[name.lowercased()].get() else {
      throw EngineError.unknownRole("entry for role \(name) not found")
    }
    call.origin.noteLogin { $0.role = name.lowercased() }
    try role.token.checkAddress(of: call)
    guard role.kind == kind else {
      throw EngineError.invalid("auth method \(kind.rawValue) not allowed for role \(name)")
    }
    return role
  }

  /// Renews a token while its role exists and still admits its owner.
  func renew(_ login: LoginGrant) throws -> LoginGrant {
    let name = login.internalData[Self.roleNameKey]?.stringValue ?? ""
    guard let role = try roles[name].get() else {
      throw EngineError.invalid("role \(name) does not exist during renewal")
    }
    switch role.kind {
    case .iam: return try renewPrincipal(login, role, named: name)
    case .ec2: return try renewMachine(login, role, named: name)
    }
  }
}
