package import Primitives

/// How the server is installed, which decides the commands that its messages advise.
package struct Installation: Sendable {
  private let pod: (name: String, namespace: String)?
  private let isService: Bool
  /// Whether administrators log in with `coffer kubernetes login`.
  private let hasKubernetesLogin: Bool

  package init(variables: StringMap<String>, initializesItself: Bool) {
    pod = variables["VAULT_K8S_POD_NAME"].flatMap { name in variables["VAULT_K8S_NAMESPACE"].map { (name, $0) } }
    isService = variables["INVOCATION_ID"] != nil
    hasKubernetesLogin = pod != nil && initializesItself
  }

  /// Rewrites the commands between backticks, so that they work from the owner's own machine.
  func adapted(_ text: String) -> String {
    text.split(separator: "`", omittingEmptySubsequences: false).enumerated()
      .map { $0.offset.isMultiple(of: 2) ? String($0.element) : command(String($0.element)) }.joined(separator: "`")
  }

  /// The command that shows the cause of a problem. A node that serves no requests has it only in its log.
  func diagnosis(of kind: ProblemKind) -> String {
    if let pod, [.noLeader, .nodeUnhealthy].contains(kind) { return "kubectl -n \(pod.namespace) get pods" }
    if kind == .operatorSilent { return "kubectl get deployments -A --field-selector metadata.name=coffer-operator" }
    guard kind.makesUnhealthy || [.sealed, .noLeader, .notInitialized].contains(kind) else {
      return command("coffer doctor")
    }
    return pod.map { "kubectl -n \($0.namespace) logs \($0.name)" }
      ?? (isService ? "journalctl -u coffer" : "coffer status")
  }

  private func command(_ text: String) -> String {
    guard let pod, text.hasPrefix("coffer "), !text.hasPrefix("coffer kubernetes ") else { return text }
    if ["coffer status", "coffer operator unseal"].contains(text) {
      return "kubectl -n \(pod.namespace) exec -it \(pod.name) -- \(text)"
    }
    return hasKubernetesLogin ? "coffer kubernetes login -- " + text : text
  }
}
