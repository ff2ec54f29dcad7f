package import Primitives
package import ServerConfiguration

/// The checked configuration of `coffer agent` or `coffer proxy`.
package struct AgentConfiguration: Sendable {
  package var server = ServerSettings()
  package var autoAuth: AutoAuthConfiguration?
  package var proxy: ProxyConfiguration?
  package var templates: [TemplateConfiguration] = []
  package var templateSettings = TemplateSettings()
  package var exec: ExecConfiguration?
  /// Templates whose output becomes a variable of the program that `exec` names.
  package var variables: [VariableTemplate] = []

  package var pidFile: String?
  package var exitsAfterAuth = false
  package var log = LogSettings()
  /// Problems that do not stop the agent.
  package var warnings: [String] = []

  package init() {}
}

/// Which of the two programs reads the configuration. They share most of it.
package enum AgentProgram: Sendable {
  case agent, proxy

  package var name: String { self == .agent ? "agent" : "proxy" }
}

/// The stanza `vault`: how to reach the server. Flags and environment variables override it.
package struct ServerSettings: Sendable, Equatable {
  /// The values by the name of the environment variable with the same meaning.
  package var variables: StringMap<String> = [:]
  /// How often a failed request for a secret is repeated before it counts as an error.
  package var retries = 12

  package init() {}
}

/// Nil where the files say nothing.
package struct LogSettings: Sendable, Equatable {
  package var level: String?
  package var format: String?
  package var file: String?
  package var rotateBytes: Int64?
  package var rotateDuration: TimeSpan?
  package var rotateMaxFiles: Int64?

  package init() {}
}

/// The listeners, and what happens to requests that arrive there.
package struct ProxyConfiguration: Sendable {
  package enum AutoAuthToken: Sendable, Equatable {
    case unused
    /// For requests without a token.
    case ifMissing
    /// Replaces the token of each request.
    case always
  }

  package struct Listener: Sendable {
    package var listener: ListenerConfiguration
    /// Serves only metrics.
    package var isMetricsOnly = false
    package var canQuit = false
  }

  package var listeners: [Listener] = []
  package var autoAuthToken = AutoAuthToken.unused
  /// Whether responses with leases and tokens are kept.
  package var cachesLeases = false
  /// Puts the configured namespace before that of each request.
  package var prependsNamespace = false
}
