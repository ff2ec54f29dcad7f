internal import ACME
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// Requests about accounts (RFC 8555, section 7.3).
extension PKIMount {
  func newAccount(_ exchange: ACMEExchange) throws -> ACMEResponse {
    let payload = try exchange.requirePayload()
    let directory = exchange.directory
    let keyKey = ACMEKeys.key(exchange.key.thumbprint, directory.path)
    if let id = try storage.get(keyKey), let account = try acmeAccount(String(decoding: id.bytes, as: UTF8.self)) {
      guard account.status == .valid else {
        throw ACMEProblem(.unauthorized, "the account is \(account.status.rawValue)")
      }
      return respond(account, directory)
    }
    if payload["onlyReturnExisting"]?.boolValue == true {
      throw ACMEProblem(.accountDoesNotExist, "there is no account with this key")
    }
    let binding = try payload["externalAccountBinding"].map { try self.binding($0, exchange) }
    if binding == nil, try acmeSettings().bindingPolicy != .notRequired {
      throw ACMEProblem(.externalAccountRequired, "new accounts must be bound to an external account")
    }
    var account = Account(
      id: context.random.uuid(), key: exchange.key, directory: directory.path, binding: binding, now: exchange.now)
    try account.update(payload, now: exchange.now)
    guard account.status == .valid else { throw ACMEProblem(.malformed, "a new account must be valid") }

    try charge(account, bytes: JSONText(account.record).bytes.count, now: exchange.now)
    try storage.transaction { [account] transaction in
      if try transaction.get(keyKey) != nil { throw ACMEProblem(.malformed, "this account is just being created") }
      if let external = binding?.external {
        // Each one is for one account, also if two clients use it at the same time.
        let key = ACMEKeys.external + external.id
        guard try transaction.get(key) != nil else { throw Self.unknownExternalAccount }
        transaction.delete(key)
      }
      transaction.put(keyKey, Array(account.id.utf8))
      transaction.put(ACMEKeys.accounts + account.id, JSONText(account.record).bytes)
    }
    var response = respond(account, directory)
    response.status = 201
    return response
  }

  func account(_ exchange: ACMEExchange) throws -> ACMEResponse {
    let account = try exchange.requireAccount()
    guard account.id == exchange.call.capture("id") else {
      throw ACMEProblem(.unauthorized, "this is another account")
    }
    guard let payload = exchange.payload else { return respond(account, exchange.directory) }
    if let contacts = payload["contact"] {
      try charge(account, bytes: JSONText(["contact": contacts] as JSONObject).bytes.count, now: exchange.now)
    }
    let changed = try changeAccount(account.id) { try $0.update(payload, now: exchange.now) }
    return respond(changed ?? account, exchange.directory)
  }

  /// - Returns: nil if there is no such account.
  func changeAccount(_ id: String, _ body: (inout Account) throws -> Void) throws -> Account? {
    guard try acmeAccount(id) != nil else { return nil }
    return try storage.transaction { transaction in
      let key = ACMEKeys.accounts + id
      guard let stored = try transaction.get(key) else { return nil }
      var account = try Self.decode(stored) { Account(record: $0) }
      try body(&account)
      transaction.put(key, JSONText(account.record).bytes)
      return account
    }
  }

  private func respond(_ account: Account, _ directory: ACMEDirectory) -> ACMEResponse {
    let url = directory.url + "account/" + account.id
    var body: JSONObject = ["status": .string(account.status.rawValue), "orders": .string(url + "/orders")]
    if !account.contacts.isEmpty { body["contact"] = .strings(account.contacts) }
    if let binding = account.binding { body["externalAccountBinding"] = .object(binding.jws) }
    return ACMEResponse(body: body, location: url)
  }

  // MARK: External accounts

  private static let unknownExternalAccount = ACMEProblem(
    .unauthorized, "there is no such external account, or it was used before")

  private func binding(_ value: JSONValue, _ exchange: ACMEExchange) throws -> Account.Binding {
    let request = try SignedRequest(value)
    guard case .keyID(let id) = request.signer, let (external, secret) = try externalAccount(id),
      external.directory == exchange.directory.path
    else { throw Self.unknownExternalAccount }
    try ExternalAccount.check(
      request, secret: secret, key: exchange.key, url: exchange.directory.url + "new-account")
    return Account.Binding(external, jws: value.objectValue ?? [:])
  }
}
