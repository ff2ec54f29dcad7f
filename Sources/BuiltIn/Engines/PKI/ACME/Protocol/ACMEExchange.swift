internal import ACME
internal import EngineAPI
internal import JSONText
internal import Primitives

/// A signed request of an ACME client, after its signature, address and nonce were checked.
struct ACMEExchange: Sendable {
  let directory: ACMEDirectory
  let call: Call
  /// Nil for POST-as-GET, which has no payload (RFC 8555, section 6.3).
  let payload: JSONValue?
  let key: AccountKey
  /// Nil for requests that are signed by a key itself.
  let account: Account?

  var now: Timestamp { call.now }

  func requirePayload() throws(ACMEProblem) -> JSONValue {
    guard let payload else { throw ACMEProblem(.malformed, "the request has no payload") }
    return payload
  }

  /// The account, which must be valid.
  func requireAccount() throws(ACMEProblem) -> Account {
    guard let account else { throw ACMEProblem(.malformed, "the request must name its account in kid") }
    return account
  }
}

/// The response to an ACME client, without the headers that all responses have.
struct ACMEResponse {
  var status = 200
  var body: JSONObject?
  /// A body that is not JSON.
  var text: (contentType: String, text: String)?
  /// The URL of the object.
  var location: String?
  /// The URL of the object that this one belongs to.
  var parent: String?

  var reply: Reply {
    var reply: Reply
    if let text {
      reply = Reply(.raw(contentType: text.contentType, Array(text.text.utf8)), status: status)
    } else {
      reply = Reply(.plain(JSONText(body ?? [:])), status: status)
    }
    if let location { reply.headers.append(("Location", location)) }
    if let parent { reply.headers.append(("Link", "<\(parent)>;rel=\"up\"")) }
    return reply
  }
}

extension ACMEProblem {
  var reply: Reply { Reply(.raw(contentType: Self.contentType, JSONText(json).bytes), status: status) }
}

extension PKIMount {
  /// Responds to a request without a signature.
  func respondToACME(_ call: Call, _ body: (ACMEDirectory) throws -> Reply) throws -> Reply {
    var directory: ACMEDirectory?
    var reply: Reply
    do {
      let found = try acmeDirectory(call)
      directory = found
      reply = try body(found)
    } catch let problem as ACMEProblem {
      reply = problem.reply
    }
    guard let directory else { return reply }
    reply.headers += [
      ("Replay-Nonce", nonces.withLock { $0.issue() }), ("Link", "<\(directory.url)directory>;rel=\"index\""),
    ]
    return allowedHeaders(of: reply)
  }

  /// Clients need these headers, but the mount decides whether they get them.
  private func allowedHeaders(of reply: Reply) -> Reply {
    var reply = reply
    let allowed = context.settings().allowedResponseHeaders
    let missing = reply.headers.filter { !allowed.contains($0.name.lowercased()) }.map(\.name)
    if missing.isEmpty { return reply }
    reply.headers.removeAll { missing.contains($0.name) }
    // Once is enough: clients ask again and again.
    if hasMissingACMEHeaders.withLock({ known in
      defer { known = true }
      return known
    }) {
      return reply
    }
    let namespace = context.namespacePath.isRoot ? "" : "-namespace=\(context.namespacePath) "
    context.log(
      "ACME clients fail, because the mount does not pass on the headers that they need: tune it",
      [
        "headers": missing.joined(separator: ", "),
        "command": "coffer secrets tune -allowed-response-headers=Location -allowed-response-headers=Replay-Nonce "
          + "-allowed-response-headers=Link \(namespace)\(context.path())",
      ])
    return reply
  }

  /// How a request must be signed.
  enum ACMESigner {
    /// By a new key, which it contains.
    case key
    /// By an account.
    case account
    /// Either. Certificates can be revoked by their own key.
    case any
  }

  /// Responds to a signed request (RFC 8555, section 6.2).
  func respondToACME(
    _ call: Call, signedBy signer: ACMESigner = .account, _ body: (ACMEExchange) throws -> ACMEResponse
  ) throws -> Reply {
    try respondToACME(call) { directory in
      do { return try body(exchange(call, directory, signer)).reply } catch let error as EngineError {
        guard error.status < 500 else { throw error }
        throw ACMEProblem(.malformed, error.description)
      }
    }
  }

  private func exchange(_ call: Call, _ directory: ACMEDirectory, _ signer: ACMESigner) throws -> ACMEExchange {
    guard call.rawBody.count <= Self.maxAnonymousBytes else {
      throw ACMEProblem(.malformed, "a request can have at most \(Self.maxAnonymousBytes) bytes")
    }
    let request = try SignedRequest(call.rawBody)
    var account: Account?
    let key: AccountKey
    switch (request.signer, signer) {
    case (.key(let jwk), .key), (.key(let jwk), .any): key = try AccountKey(jwk: jwk)
    case (.keyID(let url), .account), (.keyID(let url), .any):
      let prefix = directory.url + "account/"
      guard url.hasPrefix(prefix), let found = try acmeAccount(String(url.dropFirst(prefix.utf8.count))),
        found.directory == directory.path
      else { throw ACMEProblem(.accountDoesNotExist, "this directory has no such account") }
      key = found.key
      account = found
    case (.key, .account): throw ACMEProblem(.malformed, "the request must name its account in kid")
    case (.keyID, .key): throw ACMEProblem(.malformed, "the request must contain its key in jwk")
    }
    try request.verify(key)
    // Otherwise, somebody could send a request to another address than its author did.
    guard request.url == directory.url + call.path.dropFirst(directory.path.utf8.count) else {
      throw ACMEProblem(.unauthorized, "the signed url is not the one of the request")
    }
    guard let nonce = request.nonce, nonces.withLock({ $0.use(nonce) }) else {
      throw ACMEProblem(.badNonce, "the nonce is not valid, or was used before")
    }
    if let account { try check(account) }
    var payload: JSONValue?
    if !request.payload.isEmpty {
      guard let read = try? JSONParser.parse(request.payload), read.objectValue != nil else {
        throw ACMEProblem(.malformed, "the payload is not a JSON object")
      }
      payload = read
    }
    return ACMEExchange(directory: directory, call: call, payload: payload, key: key, account: account)
  }

  private func check(_ account: Account) throws {
    guard account.status == .valid else {
      throw ACMEProblem(.unauthorized, "the account is \(account.status.rawValue)")
    }
    if account.binding == nil, try acmeSettings().bindingPolicy == .always {
      throw ACMEProblem(.externalAccountRequired, "the account is not bound to an external account")
    }
  }
}
