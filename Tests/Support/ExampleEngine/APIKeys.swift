package import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

/// Creates API keys in a service, and deletes them when their leases end.
package enum APIKeys {
  package static let type: EngineType = EngineType(name: "api-keys", mountClass: .secret, version: "v1.0.0") {
    MountedEngine(APIKeysMount(context: $0, creations: AccountCreations($0)))
  }
}

struct Configuration: Record {
  var url: String = ""
  var token: SecretBytes = SecretBytes(copying: [])

  static let schema: RecordSchema<Configuration> = RecordSchema("the configuration") { configuration in
    configuration.field(\.url, "url", "The URL of the service.").required()
      .checked("url must begin with https://") { $0.hasPrefix("https://") }
    configuration.field(\.token, "token", "An administrator's token.").required()
  }
}

struct Role: Record {
  var scopes: [String] = []
  var ttl: TimeSpan = .hours(1)
  var maxTTL: TimeSpan = .hours(24)

  static let schema: RecordSchema<Role> = RecordSchema("a role") { role in
    role.field(\.scopes, "scopes", "What the keys may do.").withoutEmptyItems().required()
    role.field(\.ttl, "ttl", "The initial duration of a lease.")
    role.field(\.maxTTL, "max_ttl", "The maximum duration of a lease, including renewals.")
    role.rule { role, _ in
      if role.ttl > role.maxTTL { throw EngineError.invalid("ttl must not exceed max_ttl") }
    }
  }
}

struct APIKeysMount: Engine {
  static let names: NameForm = .lowercased
  static let routes: [Route<APIKeysMount>] = [
    Route("config", summary: "The connection to the service").storing(one: \.configuration),
    Route("roles/", summary: "List the roles").listing(\.roles),
    Route("roles/{name}", fields: [.name("The role's name.")], summary: "What keys may do").storing(\.roles),
    Route(
      "creds/{name}", outbound: [.read], fields: [.name("The role's name.")], summary: "Create a key with a lease",
      [.read: { mount, call in try mount.createKey(call) }]),
  ]

  let context: MountContext
  let creations: AccountCreations
  var configuration: StoredRecord<Configuration> { StoredRecord(context.storage, "config") }
  var roles: StoredCollection<Role> { StoredCollection(context.storage, "roles/") }

  private func createKey(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard let role = try roles[name].get() else { throw EngineError.invalid("unknown role: \(name)") }
    let id = context.random.uuid()
    return try creations.create(["id": .string(id), "role": .string(name)], now: call.now, delete: deleteKey) {
      guard let key = try send("PUT", id, ["scopes": .strings(role.scopes)])?["key"] else {
        throw AccountError("the service sent no key", effect: .partial)
      }
      var reply = Reply.data(["key": key])
      reply.lease = LeaseRequest(kind: "key", internalData: [:], ttl: role.ttl, maxTTL: role.maxTTL, renewable: true)
      return reply
    }
  }

  private func deleteKey(_ account: JSONObject) throws {
    if let id = account["id"]?.stringValue { _ = try send("DELETE", id) }
  }

  func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest {
    guard let name = lease.internalData["role"]?.stringValue, let role = try roles[name].get() else {
      throw EngineError.invalid("the role of the key no longer exists")
    }
    var renewed = lease
    renewed.ttl = increment > .zero ? increment : role.ttl
    renewed.maxTTL = role.maxTTL
    return renewed
  }

  func revoke(_ lease: LeaseRequest) throws { try creations.revoke(lease, delete: deleteKey) }

  /// So a paused server withholds the work.
  var workChangesOtherSystems: Bool { true }

  /// Deletes the keys of requests that ended before their lease was stored.
  func work(now: Timestamp) throws -> Timestamp? { try creations.cleanUp(now: now, delete: deleteKey) }

  /// The service also confirms the deletion of a key that it does not have.
  private func send(_ method: String, _ id: String, _ body: JSONObject = [:]) throws -> JSONValue? {
    guard let service = try configuration.get() else { throw AccountError("write config first", isUnavailable: true) }
    let token = service.token.withBytes { String(decoding: $0, as: UTF8.self) }
    var request = OutboundRequest(method, "\(service.url)/keys/\(id)")
    request.headers = [(name: "Authorization", value: "Bearer " + token)]
    request.body = JSONText(body).bytes
    let response: OutboundResponse
    do { response = try context.http.send(request) } catch { throw AccountError(error, "no response: \(error)") }
    guard (200..<300).contains(response.status) else {
      throw AccountError(
        "the service responded with \(response.status)", effect: .init(ofFailure: response.status),
        isUnavailable: response.status >= 500)
    }
    return try? JSONParser.parse(response.body)
  }
}
