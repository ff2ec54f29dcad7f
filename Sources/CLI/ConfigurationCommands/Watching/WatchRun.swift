internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import Primitives

/// One run of a watch: it logs in, compares the files with the server, and makes the changes that are possible.
struct WatchRun {
  let call: Invocation
  let login: RoleLogin
  let owner: Ownership
  let warn: (String) -> Void

  func outcome(_ files: Result<[SourceFile], CommandFailure>) -> WatchOutcome {
    var outcome = WatchOutcome()
    var step = "files"
    do throws(CommandFailure) {
      let declared = try ConfigurationFolder.declared(in: files.get(), call, warn: warn)
      step = "login"
      try login.session { client throws(CommandFailure) in
        step = "comparison"
        var comparison: ServerComparison
        do throws(APIError) {
          comparison = try ServerComparison(declared, client, ChangeFlags.comparison(call), warn: warn)
        } catch { throw .remote("\(ServerComparison.readingFailed): \(error)") }
        comparison.planRemoval(owner: owner, call, warn: warn)
        step = "references"
        try apply(comparison, &outcome)
      }
    } catch { outcome.failures.append(ChangeRun.Failure(subject: step, text: error.message)) }
    return outcome
  }

  private func apply(_ comparison: ServerComparison, _ outcome: inout WatchOutcome) throws(CommandFailure) {
    let wanted = comparison.allChanges.map(Self.item) + comparison.secretChanges.map(Self.item)
    outcome.pending = wanted.map(\.title)
    outcome.declared = comparison.declared
    outcome.comparedSecrets = comparison.namespaces.map(ComparedSecrets.init)
    outcome.undeclared = comparison.undeclared.map(\.title)
    // Refused values are not among these. An application can cause them, and must not block the files of all others.
    outcome.failures = comparison.changes.compactMap { change in
      let title = change.object.title
      return change.refusal.map { .init(subject: title, text: "Nothing was changed, because of \(title): \($0)") }
    }
    guard outcome.failures.isEmpty else { return }
    let run = try ChangeRun(comparison, call.environment)
    for warning in run.warnings { warn(warning) }
    outcome.made = run.made.map(Self.item) + run.madeSecrets.map(Self.item)
    outcome.failures = run.failures
    if run.made.contains(where: { $0.action == .delete }) { outcome.remainingData = comparison.remainingData }
    outcome.secretsWithCopies = comparison.declared.secretsWithCopies
    if let text = comparison.omission { outcome.failures.append(.init(subject: "namespaces", text: text)) }
    let done = StringSet(outcome.made.map(\.title))
    outcome.pending = wanted.map(\.title).filter { !done.contains($0) || run.stillDifferent.contains($0) }
  }

  private static func item(_ change: Change) -> WatchOutcome.Item {
    let verb =
      switch change.action {
      case .create: "created"
      case .update: "changed"
      case .replace: "replaced"
      case .delete: "deleted"
      }
    return WatchOutcome.Item(title: change.object.title, verb: verb)
  }

  private static func item(_ change: SecretAddition) -> WatchOutcome.Item {
    WatchOutcome.Item(title: "secret \(change.secret.title)", verb: "added values to")
  }
}
