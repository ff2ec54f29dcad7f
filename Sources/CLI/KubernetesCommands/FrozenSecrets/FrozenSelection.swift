internal import CommandFramework
internal import KubernetesClient
internal import Primitives
internal import WorkloadStatus

/// Selects, confirms and releases the frozen Secrets (shown as `Held`) for `import-secrets` and `release-secrets`.
struct FrozenSelection {
  static let usage: String = "[NAMESPACE[/SECRET] ...]"
  static let force: Flag<Bool> = Flag("force", "Do not ask.")
  static let kubeconfig: Flag<String> = Flag("kubeconfig", "The kubeconfig file. By default, as for kubectl.")
  static let context: Flag<String> = Flag("context", "The context in the kubeconfig file.")

  private(set) var secrets: [FrozenSecret] = []
  private let call: Invocation

  init(_ call: Invocation) throws(CommandFailure) {
    self.call = call
    let environment = call.environment
    do throws(KubernetesError) {
      let access = try ClusterAccess.find(
        kubeconfig: call[Self.kubeconfig], context: call[Self.context], variables: environment.variables)
      let api = APIServerClient(access, http: environment.http, version: environment.version)
      if call.arguments.isEmpty { secrets = try FrozenSecret.all(in: nil, api) }
      for argument in call.arguments {
        let parts = argument.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        if parts.contains(where: \.isEmpty) { throw KubernetesError(status: 0, "\(argument) has an empty name") }
        let found =
          try parts.first.map { (namespace) throws(KubernetesError) in
            try FrozenSecret.all(in: namespace, api).filter { parts.count == 1 || $0.name.name == parts[1] }
          } ?? []
        if found.isEmpty { throw KubernetesError(status: 0, "\(argument) has no held Secret") }
        secrets += found
      }
    } catch { throw .local("Error finding the held Secrets: \(error)") }
  }

  func confirm(_ question: String) throws(CommandFailure) {
    if call[Self.force] { return }
    call.environment.writeErrorBytes(Array("\n\(question) Type yes: ".utf8))
    guard call.environment.readLine(false)?.trimmingWhitespace() == "yes" else {
      throw .local("\nNothing was changed. Add -force to go on without a question.")
    }
  }

  /// Lets the operator overwrite the frozen Secrets, and waits up to a minute until it has reconciled all of them.
  func release(_ released: [FrozenSecret]) throws(CommandFailure) {
    var problems: [String] = []
    do throws(KubernetesError) {
      for secret in released { try secret.release() }
      let end = Deadline(after: .seconds(60))
      for secret in released {
        var outcome = try secret.outcome()
        while outcome == nil, !end.hasPassed {
          call.environment.sleep(.milliseconds(250))
          outcome = try secret.outcome()
        }
        if outcome != "" { problems.append("\(secret.name): \(outcome ?? "the operator has not looked at it yet")") }
      }
    } catch { throw .remote("Error releasing the Secrets: \(error)") }
    guard problems.isEmpty else {
      throw .remote("These are released, but not ready:\n" + problems.map(PlainText.oneLine).joined(separator: "\n"))
    }
  }
}
