internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let start = Field.string("start_time", "The first month.")
  static let end = Field.string("end_time", "The last month.")
  static let enabled = Field.string("enabled", "Ignored: the server does not count clients.")
  static let retention = Field.int("retention_months", "Ignored: the server does not count clients.")
  static let months = Field.int("default_report_months", "Ignored: the server does not count clients.")
}

extension SystemEngine {
  static let counterRoutes: [Route<SystemEngine>] = [
    Route(
      "internal/counters/requests", summary: "Requests per month. No longer supported",
      [.read: { _, _ in throw EngineError.notFound("The functionality has been removed on this path") }]),
    Route(
      "internal/counters/tokens", summary: "The number of tokens",
      [.read: { .data(counters("service_tokens", try $1.tokens.accessors().count)) }]),
    Route(
      "internal/counters/entities", summary: "The number of entities",
      [.read: { .data(counters("entities", try $1.namespace.identity.entityCount)) }]),
    // The server does not count clients, because it needs no licence.
    Route(
      "internal/counters/activity", fields: [Fields.start.description, Fields.end.description],
      summary: "Clients per month. Always zero", [.read: { try activity($1) }]),
    Route(
      "internal/counters/activity/export", fields: [Fields.start.description, Fields.end.description],
      summary: "All clients. Always empty", [.read: { _, _ in Reply(.none, status: 204) }]),
    Route(
      "internal/counters/activity/monthly", summary: "Clients of this month. Always empty",
      [.read: { _, _ in Reply(.none, status: 204) }]),
    Route(
      "internal/counters/config",
      fields: [Fields.enabled.description, Fields.retention.description, Fields.months.description],
      summary: "The settings for counting clients, which have no effect",
      [
        .read: { _, _ in
          .data([
            "billing_start_timestamp": .null, "default_report_months": 12, "enabled": "default-disabled",
            "minimum_retention_months": 48, "queries_available": false, "reporting_enabled": false,
            "retention_months": 48,
          ])
        },
        .update: { _, _ in .warning("This server does not count clients: nothing was changed.") },
      ]),
  ]

  /// The report contains only zeros, so that clients can still display it.
  private static func activity(_ call: Call) throws -> Reply {
    func time(_ field: Field<String>, _ defaultValue: String) throws -> JSONValue {
      let text = try call[field] ?? ""
      if text.isEmpty { return .string(defaultValue) }
      guard let time = Timestamp(rfc3339: text) ?? Int64(text).map({ Timestamp(seconds: $0) }) else {
        throw EngineError.invalid("\(field.name) is neither in RFC 3339 nor in Unix seconds")
      }
      return .string(time.rfc3339)
    }
    return .data(
      [
        "by_namespace": [], "months": [], "start_time": try time(Fields.start, "0001-01-01T00:00:00Z"),
        "end_time": try time(Fields.end, call.now.rfc3339),
        "total": [
          "acme_clients": 0, "clients": 0, "entity_clients": 0, "non_entity_clients": 0, "secret_syncs": 0,
        ],
      ], warnings: ["This server does not count clients."])
  }

  private static func counters(_ name: String, _ total: Int) -> JSONObject {
    let count: JSONObject = ["total": .int(total)]
    return ["counters": .object(JSONObject([(name, .object(count))]))]
  }
}
