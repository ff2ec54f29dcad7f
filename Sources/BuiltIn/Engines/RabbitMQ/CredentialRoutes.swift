internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

extension RabbitMQMount {
  private static let username = "username"

  static let credentialRoutes: [Route<RabbitMQMount>] = [
    Route(
      "creds/{name}", traits: .issuesCredentials, outbound: [.read], fields: [name.description],
      summary: "Create a user and return its credentials, with a lease",
      [.read: { mount, call in try mount.issue(call) }])
  ]

  private func issue(_ call: Call) throws -> Reply {
    let name = call.capture(Self.name.name)
    guard let role = try roles[name].get() else { throw EngineError.invalid("unknown role: \(name)") }
    guard let connection = try connection.get() else {
      throw EngineError.invalid("the connection to RabbitMQ is not configured: write config/connection")
    }
    let password =
      connection.passwordPolicy.isEmpty
      ? SecretBytes(copying: context.random.base62(36).utf8) : try context.password(connection.passwordPolicy)
    let username = try connection.newUsername(
      displayName: call.principal?.displayName ?? "", role: name, now: call.now, random: context.random)
    let settings = try leaseSettings.get() ?? RabbitMQLeaseSettings()
    return try creations.create([Self.username: .string(username)], now: call.now, delete: deleteUser) {
      try api(connection).createUser(username, password, role)
      let text = password.withBytes { String(decoding: $0, as: UTF8.self) }
      var reply = Reply.data([Self.username: .string(username), "password": .string(text)])
      reply.lease = LeaseRequest(
        kind: "creds", internalData: [:], ttl: settings.ttl, maxTTL: settings.maxTTL, renewable: true)
      return reply
    }
  }

  func deleteUser(_ account: JSONObject) throws {
    guard let username = account[Self.username]?.stringValue, !username.isEmpty else { return }
    try api().deleteUser(username)
  }

  func revoke(_ lease: LeaseRequest) throws { try creations.revoke(lease, delete: deleteUser) }

  func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest {
    let settings = try leaseSettings.get() ?? RabbitMQLeaseSettings()
    var renewed = lease
    renewed.ttl = increment > .zero ? increment : settings.ttl
    renewed.maxTTL = settings.maxTTL
    return renewed
  }
}
