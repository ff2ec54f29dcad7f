package import JSONText
package import Primitives
package import Reconciliation

/// A server in memory: versioned secrets, leases that end with their token, seals and refused logins.
package final class SimulatedVault: @unchecked Sendable {
  // Unchecked because tests use it on one thread.
  private struct Lease {
    var token: String
    var expires: Timestamp
    var username: String
  }

  package var isSealed = false
  package var isForbidden = false
  /// No role admits the account.
  package var refusesLogins = false
  /// Responds in place of the server, as a proxy does; nil to pass the request on.
  package var proxy: (ServerRequest) -> Result<ServerResponse, ServerError>? = { _ in nil }
  package private(set) var logins = 0
  package private(set) var certificates = 0
  private var secrets: StringMap<(version: Int64, fields: JSONObject)> = [:]
  private var destroyed: StringMap<[Int64]> = [:]
  private var revokedSerials: StringSet = []
  private var leases: StringMap<Lease> = [:]
  private var tokens: StringMap<String> = [:]
  private var count = 0
  private let leaseDuration: Int64

  package init(leaseDuration: Int64 = 60) { self.leaseDuration = leaseDuration }

  package func write(_ path: String, _ fields: JSONObject) {
    secrets[path] = ((secrets[path]?.version ?? 0) + 1, fields)
  }

  package func delete(_ path: String) { secrets[path] = nil }

  package func destroy(_ path: String, version: Int64) { destroyed[path, default: []].append(version) }

  package func revoke(serial: String) { revokedSerials.insert(serial) }

  package func fields(_ path: String) -> JSONObject? { secrets[path]?.fields }

  /// All tokens and their leases end.
  package func revokeTokens() {
    tokens = [:]
    leases = [:]
  }

  /// Whether the login to the database works.
  package func isValid(username: String, now: Timestamp) -> Bool {
    leases.contains { $0.value.username == username && $0.value.expires > now }
  }

  package func activeLeases(now: Timestamp) -> Int { leases.count { $0.value.expires > now } }

  // MARK: Requests

  package func logIn(_ login: LoginSettings) throws(ServerError) -> String {
    try checkAvailability(login)
    if let token = tokens[login.id] { return token }
    logins += 1
    count += 1
    tokens[login.id] = "token-\(count)"
    return "token-\(count)"
  }

  package func send(_ request: ServerRequest, now: Timestamp) throws(ServerError) -> ServerResponse {
    let token = try logIn(request.login)
    if let response = proxy(request) { return try response.get() }
    if isForbidden { throw .refused(status: 403, "GET \(request.path), Code: 403, Errors: permission denied") }
    switch request.path {
    case "sys/leases/renew":
      guard let id = request.body?["lease_id"]?.stringValue, let lease = leases[id], lease.expires > now else {
        throw .refused(status: 400, "lease not found")
      }
      leases[id]?.expires = now + .seconds(leaseDuration)
      return ServerResponse(
        status: 200, json: ["lease_id": .string(id), "lease_duration": .int(leaseDuration), "renewable": true],
        tokenID: token)
    case "sys/leases/lookup":
      guard let lease = leases[request.body?["lease_id"]?.stringValue ?? ""], lease.expires > now else {
        throw .refused(status: 400, "invalid lease")
      }
      return ServerResponse(status: 200, json: ["data": ["ttl": .int((lease.expires - now).seconds)]], tokenID: token)
    case _ where request.path.hasPrefix("postgres/creds/"):
      count += 1
      let id = "\(request.path)/\(count)"
      leases[id] = Lease(token: token, expires: now + .seconds(leaseDuration), username: "v-\(count)")
      return ServerResponse(
        status: 200,
        json: [
          "lease_id": .string(id), "lease_duration": .int(leaseDuration), "renewable": true,
          "data": ["username": .string("v-\(count)"), "password": "secret"],
        ], tokenID: token)
    case _ where request.path.hasPrefix("postgres/static-creds/"):
      // The fields that a test wrote, with the time until the next full hour.
      guard var data = secrets[request.path]?.fields else { throw Self.missing(request) }
      data["last_vault_rotation"] =
        data["last_vault_rotation"] ?? .string(Timestamp(seconds: now.seconds - now.seconds % 3600).rfc3339)
      data["rotation_period"] = 3600
      data["ttl"] = .int(3600 - now.seconds % 3600)
      return ServerResponse(status: 200, json: ["data": .object(data)], tokenID: token)
    case "tools/random":
      // Another one for each request, and without a lease.
      count += 1
      return ServerResponse(status: 200, json: ["data": ["value": .string("\(count)")]], tokenID: token)
    case _ where request.path.hasPrefix("pki/roles/"):
      return ServerResponse(status: 200, json: ["data": ["generate_lease": false]], tokenID: token)
    case _ where request.path.after(prefix: "pki/cert/").map({ revokedSerials.contains(String($0)) }) == true:
      return ServerResponse(status: 200, json: ["data": ["revocation_time": .int(now.seconds)]], tokenID: token)
    case _ where request.acceptsDeletedVersion:
      let version = request.query.first.flatMap { Int64($0.value) } ?? 0
      let metadata: JSONObject = [
        "version": .int(version), "destroyed": .bool(destroyed[request.path]?.contains(version) == true),
      ]
      return ServerResponse(status: 200, json: ["data": ["metadata": .object(metadata)]], tokenID: token)
    case _ where request.path.hasPrefix("pki/issue/"):
      certificates += 1
      return ServerResponse(
        status: 200,
        json: [
          "data": [
            "certificate": "certificate", "private_key": "key", "serial_number": .string("\(certificates)"),
            "expiration": .int((now + .seconds(leaseDuration)).seconds),
          ]
        ], tokenID: token)
    case _ where request.path.hasPrefix("sys/internal/ui/mounts/"):
      let mount = request.path.split(separator: "/").dropFirst(4).first.map(String.init) ?? ""
      let type = ["postgres", "tools"].contains(mount) ? "database" : "kv"
      return ServerResponse(
        status: 200,
        json: ["data": ["type": .string(type), "path": .string(mount + "/"), "options": ["version": "2"]]],
        tokenID: token)
    case "auth/token/lookup-self": return ServerResponse(status: 200, json: ["data": [:]], tokenID: token)
    case _ where request.method == "PUT":
      let version = secrets[request.path]?.version ?? 0
      if let expected = request.body?["options"]?["cas"]?.int64Value, expected != version {
        throw .refused(status: 400, "check-and-set parameter did not match the current version")
      }
      // Metadata is a secret of its own, with its fields directly in `data`.
      if let fields = (request.body?["data"] ?? request.body.map { .object($0) })?.objectValue {
        write(request.path, fields)
      }
      return ServerResponse(status: 200, json: [:], tokenID: token)
    case _ where request.path.contains("/metadata/"):
      let marked = secrets[request.path]?.fields
      let path = request.path.replacing("/metadata/", with: "/data/")
      guard marked != nil || secrets[path] != nil else { throw Self.missing(request) }
      var data = marked ?? [:]
      data["current_version"] = .int(secrets[path]?.version ?? 0)
      return ServerResponse(status: 200, json: ["data": .object(data)], tokenID: token)
    default:
      guard let secret = secrets[request.path] else { throw Self.missing(request) }
      let data: JSONObject = ["data": .object(secret.fields), "metadata": ["version": .int(secret.version)]]
      return ServerResponse(status: 200, json: ["data": .object(data)], tokenID: token)
    }
  }

  private static func missing(_ request: ServerRequest) -> ServerError {
    .absent("\(request.method) \(request.path), Code: 404")
  }

  package func revoke(_ lease: String) { leases[lease] = nil }

  private func checkAvailability(_ login: LoginSettings) throws(ServerError) {
    if isSealed {
      throw .unavailable(address: login.connection.address, status: 503, "Code: 503, Errors: Vault is sealed")
    }
    if refusesLogins { throw .login(status: 403, "Code: 403, Errors: namespace not authorized") }
  }
}
