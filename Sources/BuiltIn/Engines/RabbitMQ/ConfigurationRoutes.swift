internal import EngineAPI
internal import ManagedAccounts
internal import Primitives

/// The durations of the leases of all roles.
struct RabbitMQLeaseSettings: Record {
  var ttl: TimeSpan = .zero
  var maxTTL: TimeSpan = .zero

  static let schema: RecordSchema<Self> = RecordSchema("config/lease", durations: .seconds) { settings in
    settings.field(\.ttl, "ttl", "The initial duration of a lease. 0 for the mount's.").essential()
    settings.field(\.maxTTL, "max_ttl", "The maximum duration, including renewals. 0 for the mount's.").essential()
  }
}

extension RabbitMQMount {
  private static let verify: Field<Bool> = .bool(
    "verify_connection", "Whether to test the login before the connection is stored. Default: true.")

  static let configurationRoutes: [Route<RabbitMQMount>] = [
    Route(
      "config/connection", outbound: [.update], fields: [verify.description],
      summary: "Configure the connection to RabbitMQ",
      help: "A write replaces all settings. config/details shows them, without the password."
    ).storing(one: \.connection, [.update], writes: .whole) { mount, new, call in try mount.check(new, call) },
    // Clients of Vault expect that a read of config/connection is refused.
    Route(
      "config/details", summary: "The connection to RabbitMQ, without its password",
      otherPaths: { _, _ in ["config/connection"] },
      [.read: { mount, _ in try mount.connection.get().map { .data($0.responseFields) } ?? .none }]),
    Route("config/lease", summary: "The durations of the leases of all roles")
      .storing(one: \.leaseSettings, [.read, .update], writes: .whole),
  ]

  private func check(_ connection: BrokerRecord, _ call: Call) throws -> Reply {
    // Errors in fields and arguments appear only when the template is rendered.
    let name = try connection.newUsername(displayName: "token", role: "role", now: call.now, random: context.random)
    if name.isEmpty { throw EngineError.invalid("invalid username_template: it generates empty names") }
    if try call[Self.verify] ?? true {
      do throws(AccountError) { try api(connection).verify() } catch {
        throw AccountError("failed to validate the connection: \(error.message)").response
      }
    }
    api(connection).brake.clear()
    return .none
  }
}
