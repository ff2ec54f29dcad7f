package import EngineAPI
package import JSONText
internal import Primitives

/// The operators' settings for unhealthy and dead nodes. Only what differs from the defaults is stored.
package struct AutopilotSettings: Record {
  var removesDeadNodes: Bool = false
  var lastContact: TimeSpan = .seconds(10)
  var deadAfter: TimeSpan = .hours(24)
  var trailingLogs: Int64 = 1000
  var minQuorum: Int64 = 0
  private var stabilizationTime: TimeSpan = .seconds(10)
  private var disablesUpgradeMigration: Bool = false

  package init() {}

  /// Damaged settings count as the defaults, with which no node is removed.
  package init(_ stored: JSONObject) { self = (try? Self(storedFields: stored)) ?? Self() }

  package static let schema: RecordSchema<AutopilotSettings> = RecordSchema("the autopilot") { settings in
    settings.field(\.removesDeadNodes, "cleanup_dead_servers", "Whether to remove dead nodes from the cluster.")
      .stored(.unlessDefault)
    settings.field(\.disablesUpgradeMigration, "disable_upgrade_migration", "Must be false.")
      .checked("disable_upgrade_migration is only available in Vault Enterprise") { !$0 }.stored(.unlessDefault)
    settings.field(
      \.lastContact, "last_contact_threshold", "The time without contact to the leader after which a node is unhealthy."
    ).inGoNotation().stored(.unlessDefault)
    settings.field(
      \.deadAfter, "dead_server_last_contact_threshold",
      "The time without contact to the leader after which a node is dead."
    ).inGoNotation().stored(.unlessDefault).adjusted { time in
      if time >= .minutes(1) { return time }
      throw EngineError.invalid(
        "dead_server_last_contact_threshold should not be set to less than 1m; received: \(time.goDescription)")
    }
    settings.field(
      \.trailingLogs, "max_trailing_logs", "The number of log entries that a healthy node can lag behind the leader."
    ).ignoredIfEmpty().atLeast(0, "max_trailing_logs cannot be negative").stored(.unlessDefault)
    settings.field(\.minQuorum, "min_quorum", "The minimum number of nodes. Below it, dead nodes are not removed.")
      .ignoredIfEmpty().atLeast(0, "min_quorum cannot be negative").stored(.unlessDefault)
    settings.field(
      \.stabilizationTime, "server_stabilization_time",
      "Has no effect: a new node becomes a voter when it has caught up with the log."
    ).inGoNotation().stored(.unlessDefault)
    settings.rule { settings, _ in
      guard settings.removesDeadNodes, settings.minQuorum < 3 else { return }
      throw EngineError.invalid(
        "min_quorum must be set when cleanup_dead_servers is set and it should at least be 3; cleanup_dead_servers: "
          + "true, min_quorum: \(settings.minQuorum)")
    }
  }
}

extension ValueDeclaration where Value == TimeSpan {
  /// Stored and shown as a text such as `24h0m0s`.
  fileprivate func inGoNotation() -> Self {
    stored(encode: { .string($0.goDescription) }, decode: { $0.stringValue.flatMap { TimeSpan(api: $0) } })
      .shown { .string($0.goDescription) }
  }
}
