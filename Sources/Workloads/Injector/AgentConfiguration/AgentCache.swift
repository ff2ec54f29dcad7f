internal import JSONText
internal import Primitives

/// The listener of the agent in the pod: a cache for the application, and a way to end the agent.
struct AgentCache {
  static let folder = "/vault/agent-cache"

  private let isEnabled: Bool
  private let autoAuthToken: String
  private let port: String
  private let exitsOnError: Bool
  private let allowsQuit: Bool

  init(_ annotations: Annotations) throws(InjectionError) {
    isEnabled = try annotations.flag("agent-cache-enable", default: false)
    autoAuthToken = annotations.text("agent-cache-use-auto-auth-token", default: "true")
    port = annotations["agent-cache-listener-port"].flatMap { $0.isEmpty ? nil : $0 } ?? "8200"
    exitsOnError = try annotations.flag("agent-cache-exit-on-err", default: false)
    allowsQuit = try annotations.flag("agent-enable-quit", default: false)
  }

  /// Whether the init container hands its leases to the sidecar through a volume.
  func isPersistent(_ placement: AgentPlacement) -> Bool {
    isEnabled && placement.hasInitContainer && placement.sidecar != .none
  }

  /// Adds the sections `cache` and `listener`.
  func add(to configuration: inout JSONObject, _ placement: AgentPlacement) {
    let caches = isEnabled && placement.sidecar != .none
    if !caches && !allowsQuit { return }
    var cache: JSONObject = [:]
    if caches { cache["use_auto_auth_token"] = Self.switchValue(autoAuthToken) }
    if isPersistent(placement) {
      var persistence: JSONObject = ["type": "kubernetes", "path": .string(Self.folder)]
      if exitsOnError { persistence["exit_on_err"] = true }
      cache["persist"] = .object(persistence)
    }
    var listener: JSONObject = ["type": "tcp", "address": .string("127.0.0.1:\(port)"), "tls_disable": true]
    if allowsQuit { listener["agent_api"] = ["enable_quit": true] }
    configuration["cache"] = .object(cache)
    configuration["listener"] = [.object(listener)]
  }

  /// The agent's configuration has a boolean or `force` here.
  private static func switchValue(_ text: String) -> JSONValue {
    guard !text.isEmpty, let value = try? Parsed.flag(text, name: "") else { return .string(text) }
    return .bool(value)
  }
}
