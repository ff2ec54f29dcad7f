internal import Primitives

/// Finds annotations that limit something and would have no effect on this pod.
enum IneffectiveLimits {
  /// Limits for a part that another annotation switches off. Charts set them for all pods, so they only get a warning.
  static func warnings(_ annotations: Annotations, _ placement: AgentPlacement) throws(InjectionError) -> [String] {
    var warnings: [String] = []
    if placement.sidecar == .none, try annotations.flag("agent-revoke-on-shutdown", default: false) {
      warnings.append(text("agent-revoke-on-shutdown", "with agent-pre-populate-only, no agent runs when the pod ends"))
    }
    if try !annotations.flag("agent-set-security-context", default: true) {
      warnings += ["agent-run-as-user", "agent-run-as-group", "agent-run-as-same-user"]
        .filter { annotations[$0] != nil }.map { text($0, "agent-set-security-context is false") }
    }
    return warnings
  }

  private static func text(_ name: String, _ reason: String) -> String {
    "\(Annotations.prefix)\(name) would have no effect: \(reason)"
  }

  /// Refuses limits that miss their file.
  static func check(_ annotations: Annotations, secrets: [RequestedSecret]) throws(InjectionError) {
    func refusal(_ name: String, _ reason: String) -> InjectionError { InjectionError(text(name, reason)) }
    let writesToken = try annotations.flag("agent-inject-token", default: false)
    for group in ["agent-inject-perms-", "error-on-missing-key-"] {
      for (name, value) in annotations.group(group) where (try? Parsed.flag(value, name: name)) != false {
        guard annotations.text("agent-configmap").isEmpty else {
          throw refusal(group + name, "set it in the configuration of agent-configmap")
        }
        if secrets.contains(where: { $0.name == name }) { continue }
        if name == "token" && writesToken { throw refusal(group + name, "the token's file has no template") }
        // An annotation for a file that does not exist limits nothing, but one that misses an existing file does.
        let meant = secrets.first { $0.name.lowercased() == name.lowercased() || $0.destination.hasSuffix("/" + name) }
        if let meant, annotations[group + meant.name] == nil {
          throw refusal(group + name, "write \(group)\(meant.name)")
        }
      }
    }
  }
}
