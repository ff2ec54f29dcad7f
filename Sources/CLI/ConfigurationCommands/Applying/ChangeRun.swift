internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import FieldCopies
internal import JSONText
internal import Primitives

/// Makes the changes of a comparison, and confirms them with the server.
///
/// After a failure, it goes on with all changes that do not need the failed one. The system that is down, such as an
/// identity provider, may need a role and a secret from the same files before it can start.
struct ChangeRun {
  struct Failure {
    /// The title of what could not be changed, or the step that failed.
    let subject: String
    let text: String
  }

  private(set) var made: [Change] = []
  private(set) var madeSecrets: [SecretAddition] = []
  /// The titles of objects that differ from the files after the changes.
  private(set) var stillDifferent: StringSet = []
  private(set) var failures: [Failure] = []
  private(set) var warnings: [String] = []
  /// Whether the run has stopped, because each further request would only wait.
  private(set) var isServerAway: Bool = false
  private let comparison: ServerComparison
  private var failed: [Change] = []

  /// - Throws: if a secret cannot be read. Then nothing was changed.
  init(_ comparison: ServerComparison, _ environment: CommandEnvironment) throws(CommandFailure) {
    self.comparison = comparison
    var writers: StringMap<ChangeWriter> = [:]
    for part in comparison.namespaces {
      // With the client of the block, so that a reference cannot hand a tenant a secret from above.
      let resolver = SecretResolver(environment: environment, client: part.client.withUntrustedPaths)
      let secrets = try resolver.secrets(of: part.changes) { comparison.generates($0, for: part.declared.namespace) }
      func resolve(_ reference: SecretReference) throws(ConfigurationFileError) -> String {
        if let secret = secrets[reference.text] { return secret }
        return try resolver.secret(reference)
      }
      writers[part.declared.namespace] = ChangeWriter(part.client, store: part.declared.versionStore, resolve: resolve)
    }
    var removal = comparison.removal.map { RemovalRun(recording: $0, comparison.client) }
    var postponed: [Change] = []
    for change in comparison.changes {
      let object = change.object
      let needsValue =
        change.sendsSecrets && object.references.contains { comparison.generates($0.reference, for: object.namespace) }
      if needsValue || postponed.contains(where: change.waits) {
        postponed.append(change)
      } else {
        make(change, writers)
      }
    }
    addValues(environment.random)
    noteValues()
    reportGeneratedValues()
    for change in postponed { make(change, writers) }
    if !isServerAway { complete(writers) }
    let isConfirmed = !isServerAway && (made.isEmpty || confirm())
    if !isServerAway { releaseCopies() }
    removal?.finish(areOthersMade: isConfirmed && made.count == comparison.changes.count)
    made += removal?.made ?? []
    failures += removal?.failures ?? []
    warnings += removal?.warnings ?? []
  }

  /// - Parameter writers: one for each namespace.
  private mutating func make(_ change: Change, _ writers: StringMap<ChangeWriter>) {
    if isServerAway || failed.contains(where: change.waits) { return }
    do throws(ChangeWriter.Failure) {
      try writers[change.object.namespace]?.make(change)
      made.append(change)
    } catch {
      failed.append(change)
      fail(change.object.title, "Error changing \(change.object.title): \(error)")
      if case .server(.needsApproval) = error { return }
      if case .server(let cause) = error, !cause.isFromServer { isServerAway = true }
    }
  }

  private mutating func complete(_ writers: StringMap<ChangeWriter>) {
    do throws(ChangeWriter.Failure) {
      for (namespace, writer) in writers { try writer.complete(made.filter { $0.object.namespace == namespace }) }
    } catch {
      fail("keys", "Error allowing new clients to use their keys: \(error)")
    }
    for change in made where failed.isEmpty {
      do throws(APIError) { try writers[change.object.namespace]?.removeSupersededEntry(change) } catch {
        fail(change.object.title, "Error removing the earlier entry of \(change.object.title): \(error)")
      }
    }
  }

  /// The server responds to most writes without content, and so can a proxy that has not passed them on.
  /// - Returns: whether the server could be asked.
  private mutating func confirm() -> Bool {
    let next: ServerComparison
    do throws(APIError) {
      next = try ServerComparison(comparison.declared, comparison.client, comparison.options) { _ in }
    } catch {
      fail("confirmation", "Error checking whether the server has the changes: \(error)")
      return false
    }
    let remaining = StringMap(next.changes.map { ($0.object.completePath, $0) }) { $1 }
    let states = StringMap(next.namespaces.map { ($0.declared.namespace, $0.state) }) { $1 }
    func tookEffect(_ change: Change) -> Bool {
      guard let state = states[change.object.namespace] else { return false }
      return change.tookEffect(remaining: remaining[change.object.completePath], on: state)
    }
    stillDifferent = StringSet(next.changes.map(\.object.title))
    for change in made where !tookEffect(change) {
      let cause =
        change.action == .update
        ? "Check the proxies before the server, and whether it stores "
          + "\(change.fields.map(\.field).joined(separator: ", ")) in another form than the files"
        : "Check the proxies before the server, and whether it stores the name in another form than the files"
      fail(change.object.title, "The change of \(change.object.title) was accepted, but had no effect. \(cause).")
    }
    made = made.filter(tookEffect)
    return true
  }

  private mutating func addValues(_ random: RandomSource) {
    for change in comparison.secretChanges where !isServerAway {
      let title = change.secret.title
      if let refusal = change.refusal {
        fail(title, "No values were added to \(title): \(refusal)")
        continue
      }
      do throws(APIError) {
        try ApplicationSecretStore(comparison.client.entering(change.secret.namespace)).add(change, random: random)
        madeSecrets.append(change)
      } catch {
        fail(title, "Error adding values to \(title): \(error)")
        if !error.isFromServer { isServerAway = true }
      }
    }
  }

  /// It comes after the values, so that a run which could not add them leaves them to the next one.
  private mutating func noteValues() {
    let written = StringSet(made.map(\.object.completePath))
    let added = StringMap(grouping: madeSecrets, by: \.secret.title)
    let unmade = StringSet(comparison.changes.map(\.object.completePath)).subtracting(written)
    for part in comparison.namespaces {
      var client = part.client
      client.warn = { _ in }
      for history in ValueHistory.all(in: part.declared, part.state, ended: comparison.endedPolicies) {
        let policy = history.policy
        guard !isServerAway, !unmade.contains(policy.completePath),
          let text = history.policyText(after: added, made: written)
        else { continue }
        do throws(APIError) {
          try client.accepted(APIRequest("POST", policy.path, body: ["policy": .string(text)]))
        } catch {
          warnings.append(
            "Cannot note the values of the application in \(policy.title) (\(error.summary)), so one that gets lost "
              + "would be generated again")
        }
      }
    }
  }

  /// After a restore, a generated value may take the place of one that an application has used. The server tells its
  /// owner.
  private mutating func reportGeneratedValues() {
    let values = madeSecrets.flatMap { change in change.generated.map { "\(change.secret.title)#\($0.key)" } }
    let client = comparison.client
    guard !values.isEmpty, client.showsInstead == nil, !client.addressesTenant(), client.lastRestoreID() != nil else {
      return
    }
    do throws(APIError) {
      _ = try client.put("sys/problems/generated-values", ["values": .strings(Array(values.prefix(200)))])
    } catch {
      client.warn([
        "The server was restored once, and could not be told that these values are new (\(error.summary)): "
          + values.joined(separator: ", ")
      ])
    }
  }

  /// A mark that stays only makes rotations careful. It is not a failure, because an application could forge one.
  private mutating func releaseCopies() {
    for (namespace, copy) in comparison.endedCopies {
      do throws(APIError) { try CopyRun.release(copy, comparison.client.forCopies(in: namespace)) } catch {
        warnings.append("\(namespace)\(copy.target) is still marked as a copy: \(error.summary)")
      }
    }
  }

  private mutating func fail(_ subject: String, _ text: String) {
    failures.append(Failure(subject: subject, text: text))
  }
}

extension ServerComparison {
  /// Whether a reference of an object in `namespace` leads to a value that these changes add.
  fileprivate func generates(_ reference: SecretReference, for namespace: String) -> Bool {
    secretChanges.contains { change in
      change.refusal == nil
        && change.keys.contains { key in
          reference.names(
            FieldAddress(secret: change.secret.address, field: key), of: change.secret.namespace, from: namespace)
        }
    }
  }
}
