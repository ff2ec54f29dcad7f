internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import StorageAPI

extension RabbitMQMount {
  private enum Fields {
    static let url = Field.string(
      "connection_uri", "The URL of the management API, for example https://rabbitmq.example.com:15671.",
      required: true
    ).asFreeText
    static let username = Field.string("username", "A user with the tag administrator.", required: true)
    static let password = Field.string("password", "The password of this user.", required: true, secret: true)
      .asFreeText
    static let verify = Field.bool(
      "verify_connection", "Whether to test the login before the connection is stored. Default: true.")
    static let passwordPolicy = Field.string("password_policy", "The password policy for new users.")
    static let usernameTemplate = Field.string(
      "username_template", "The names of new users, with {{.DisplayName}} and {{.RoleName}}."
    ).asFreeText
    static let ttl = Field.duration("ttl", "The initial duration of a lease. 0 for the mount's.")
    static let maxTTL = Field.duration("max_ttl", "The maximum duration, including renewals. 0 for the mount's.")
  }

  static let configurationRoutes: [Route<RabbitMQMount>] = [
    Route(
      "config/connection", outbound: [.update],
      fields: [
        Fields.url.description, Fields.username.description, Fields.password.description, Fields.verify.description,
        Fields.passwordPolicy.description, Fields.usernameTemplate.description,
      ], summary: "Configure the connection to RabbitMQ",
      help: "A write replaces all settings. config/details shows them, without the password.",
      [.update: { mount, call in try mount.writeConnection(call) }]),
    // Clients of Vault expect that a read of config/connection is refused.
    Route(
      "config/details", summary: "The connection to RabbitMQ, without its password",
      otherPaths: { _, _ in ["config/connection"] },
      [.read: { mount, _ in try mount.connection().map { .data($0.responseFields) } ?? .none }]),
    Route(
      "config/lease", fields: [Fields.ttl.description, Fields.maxTTL.description],
      summary: "The durations of the leases of all roles",
      [
        .read: { mount, _ in try mount.leaseSettings().map { .data($0.object) } ?? .none },
        .update: { mount, call in
          let settings = LeaseSettings(ttl: try call[Fields.ttl] ?? .zero, maxTTL: try call[Fields.maxTTL] ?? .zero)
          try mount.storage.put(LeaseSettings.key, JSONText(settings.object).bytes)
          return .none
        },
      ]),
  ]

  /// Nil if none is configured.
  func connection() throws -> ConnectionRecord? {
    try storage.get(ConnectionRecord.key).map { try ConnectionRecord($0.bytes) }
  }

  func leaseSettings() throws -> LeaseSettings? {
    try storage.get(LeaseSettings.key).map { try LeaseSettings($0.bytes) }
  }

  private func writeConnection(_ call: Call) throws -> Reply {
    func required(_ field: Field<String>) throws -> String {
      let text = try call[field] ?? ""
      if text.isEmpty { throw EngineError.invalid("missing \(field.name)") }
      return text
    }
    let url = try Self.validated(url: try required(Fields.url))
    let username = try required(Fields.username)
    var connection = ConnectionRecord(
      url: url, username: username, password: SecretBytes(copying: try required(Fields.password).utf8))
    connection.passwordPolicy = try call[Fields.passwordPolicy] ?? ""
    connection.usernameTemplate = try call[Fields.usernameTemplate] ?? ""
    // Errors in fields and arguments appear only when the template is rendered.
    let name = try connection.newUsername(displayName: "token", role: "role", now: call.now, random: context.random)
    if name.isEmpty { throw EngineError.invalid("invalid username_template: it generates empty names") }
    if try call[Fields.verify] ?? true {
      do throws(AccountError) { try ManagementAPI(connection, http: context.http).verify() } catch {
        throw AccountError("failed to validate the connection: \(error.message)").response
      }
    }
    try storage.put(ConnectionRecord.key, connection.bytes)
    return .none
  }

  private static func validated(url: String) throws(EngineError) -> String {
    var url = url.trimmingWhitespace()
    while url.hasSuffix("/") { url.removeLast() }
    let prefix = ["http://", "https://"].first { url.lowercased().hasPrefix($0) } ?? ""
    let rest = url.dropFirst(prefix.utf8.count)
    guard !prefix.isEmpty, !rest.isEmpty, rest.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F && !"?#@".utf8.contains($0) })
    else {
      throw .invalid("connection_uri must be the URL of the management API, such as http://rabbitmq.example.com:15672")
    }
    return url
  }
}
