internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import ServerLogging
internal import ServerMetrics
internal import Tokens

private enum Fields {
  static let format = Field.string("format", "`prometheus` for the Prometheus format. JSON by default.")
  static let level = Field.string("level", "trace, debug, info, warn or error.", required: true)
  static let name = Field.string("name", "The logger's name.")
  static let logLevel = Field.string("log_level", "The lowest level to show.")
  static let logFormat = Field.string("log_format", "`standard` or `json`.")
}

extension SystemEngine {
  static let monitoringRoutes: [Route<SystemEngine>] = [
    Route(
      "metrics", traits: .aboutNode, fields: [Fields.format.description],
      summary: "The server's metrics",
      [.read: { try metrics($1) }]),
    Route(
      "metrics/history", summary: "Six metrics of the last hour, one value for each minute",
      [.read: { .data(try $1.session.node.composition.metrics.history.json(at: $1.now)) }]),
    Route(
      "loggers/", fields: [Fields.level.description],
      summary: "The log levels of all loggers, until the next restart or reload",
      [.read: { try levels($1) }, .update: { try setLevels($1) }, .delete: { try resetLevels($1) }]),
    Route(
      "loggers/{name:any}", fields: [Fields.name.description, Fields.level.description],
      summary: "The log level of one logger",
      [.read: { try level($1) }, .update: { try setLevel($1) }, .delete: { try resetLevel($1) }]),
    Route(
      "monitor", fields: [Fields.logLevel.description, Fields.logFormat.description],
      summary: "Stream the server's log at any level, to at most 16 clients", [.read: { try monitor($1) }]),
    Route(
      "in-flight-req", traits: [.unauthenticatedInFlightRequests],
      summary: "The requests in progress, with client address, start time, method, path and the token's `client_id`",
      [.read: { try inFlight($1) }]),
  ]

  private static func metrics(_ call: Call) throws -> Reply {
    let session = try call.session
    let registry = session.node.composition.metrics
    let accepts = session.inbound.headers.values("accept").joined(separator: ",")
    let format = try call[Fields.format] ?? ""
    let usesPrometheusFormat =
      format == "prometheus"
      || (format.isEmpty && ["prometheus/telemetry", "openmetrics"].contains { accepts.contains($0) })
    guard usesPrometheusFormat else { return Reply(.plain(JSONText(registry.json()))) }
    guard session.node.settings.prometheusIsEnabled else { throw EngineError.invalid("prometheus is not enabled") }
    return Reply(.raw(contentType: "text/plain; version=0.0.4; charset=utf-8", Array(registry.prometheus().utf8)))
  }

  // MARK: Loggers

  private static func sink(_ call: Call) throws -> LogSink { try call.session.node.composition.log }

  private static func levels(_ call: Call) throws -> Reply {
    let levels = try sink(call).levels.sorted { $0.key < $1.key }
    return .data(JSONObject(levels.map { ($0.key, .string($0.value.rawValue)) }))
  }

  private static func requestedLevel(_ call: Call) throws -> LogLevel {
    guard let text = try call[Fields.level] else { throw EngineError.invalid("level is required") }
    guard !text.isEmpty else { throw EngineError.invalid("level is empty") }
    guard let level = LogLevel(api: text) else { throw EngineError.invalid("invalid level provided: \"\(text)\"") }
    return level
  }

  private static func setLevels(_ call: Call) throws -> Reply {
    try sink(call).setLevel(requestedLevel(call))
    return .none
  }

  private static func resetLevels(_ call: Call) throws -> Reply {
    try sink(call).resetLevels()
    return .none
  }

  private static func loggerNotFound(_ name: String) -> EngineError { .invalid("logger \"\(name)\" not found") }

  private static func level(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard let level = try sink(call).levels[name] else { return .data([:]) }
    return .data(JSONObject([(name, .string(level.rawValue))]))
  }

  private static func setLevel(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    let level = try requestedLevel(call)
    guard try sink(call).setLevel(level, for: name) else { throw loggerNotFound(name) }
    return .none
  }

  private static func resetLevel(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard try sink(call).resetLevel(for: name) else { throw loggerNotFound(name) }
    return .none
  }

  // MARK: Monitor

  private static let maximumMonitors = 16

  private struct Backlog {
    var lines: [[UInt8]] = []
    var hasEnded = false
  }

  private static func monitor(_ call: Call) throws -> Reply {
    let sink = try sink(call)
    guard let level = LogLevel(api: try call[Fields.logLevel] ?? "info") else {
      throw EngineError.invalid("unknown log level")
    }
    let format = try call[Fields.logFormat] ?? "standard"
    guard ["standard", "json", ""].contains(format) else { throw EngineError.invalid("unknown log format") }
    let isJSON = format == "json"
    // Each client occupies a worker until it disconnects.
    guard sink.listenerCount < maximumMonitors else {
      throw EngineError(status: 429, messages: ["too many clients are monitoring the log; try again later"])
    }
    let hasExpired = try endOfTemporaryAccess(call)
    return Reply(
      .stream(contentType: isJSON ? "application/json" : "text/plain; charset=utf-8") { send in
        let backlog = ConditionLocked(Backlog())
        let listener = sink.addListener(
          level: level, format: isJSON ? .json : .standard, ended: { backlog.update { $0.hasEnded = true } }
        ) { line in
          // The server does not wait for a slow client. Such a client misses lines.
          backlog.update { if $0.lines.count < 1000 { $0.lines.append(line) } }
        }
        defer { sink.removeListener(listener) }
        try send([])
        while true {
          let next = backlog.wait(atMost: .seconds(5)) { backlog in
            if backlog.lines.isEmpty && !backlog.hasEnded { return nil as Backlog? }
            defer { backlog.lines = [] }
            return backlog
          }
          if try hasExpired() { return }
          // Sending an empty chunk detects whether the client has disconnected.
          try send(Array((next?.lines ?? []).joined()))
          if next?.hasEnded == true { return }
        }
      })
  }

  /// Never true for other tokens, whose streams go on while the node seals.
  private static func endOfTemporaryAccess(_ call: Call) throws -> @Sendable () throws -> Bool {
    guard let token = try call.session.token, token.purpose == .access else { return { false } }
    let tokens = try call.tokens
    let clock = try call.active.state.clock
    return { try tokens.revalidated(token, now: clock.now()) == nil }
  }

  private static func inFlight(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let requests = try state.inFlight.all.map { entry -> (String, JSONValue) in
      let details: JSONObject = [
        "start_time": .string(entry.received.rfc3339),
        "client_remote_address": .string("\(entry.remoteAddress):\(entry.remotePort)"),
        "request_path": .string("/v1/" + state.namespaces.completePath(of: entry)),
        "request_method": .string(method(entry.operation.rawValue)),
        "client_id": .string(try state.clientID(of: entry, now: call.now)),
        "duration": .string((call.now - entry.received).goDescription),
      ]
      return (entry.id, .object(details))
    }
    return Reply(.plain(JSONText(JSONObject(requests))))
  }

  private static func method(_ operation: String) -> String {
    switch operation {
    case "read": "GET"
    case "header": "HEAD"
    case "list", "scan", "delete", "patch", "options": operation.uppercased()
    default: "PUT"
    }
  }
}
