internal import JSONText
package import KubernetesClient
internal import Primitives
internal import WorkloadAccess

/// Keeps the operator from overwriting a Secret whose values the server has lost, as after a restore.
///
/// An annotation on the Secret records which cluster, and which state of its data, the values came from. If the
/// server's history does not include that state, the Secret may have the last copy of a value. A write that would
/// replace or remove a value is then refused: the Secret is frozen (users see `Held`) until a person decides.
package struct SecretOrigin {
  package static let frozenReason: String = "SecretHeld"
  /// How long not to ask a server again that lacks `sys/data-state`, Coffer's endpoint for detecting a rollback of its
  /// data. Vault refuses and audits each such request.
  private static let pauseAfterRefusal: TimeSpan = .hours(6)

  /// The reads with which the resource gets its stored values, including those that a failed sync has not reached.
  package typealias Sources = () throws(Interruption) -> [ServerRequest]

  private static let statePath: String = "sys/data-state"

  private struct HistoryResponse {
    var states: [String] = []
    var included: StringSet = []
  }

  private let annotation: String
  private let attempt: Attempt
  private let sources: Sources
  private let report: HoldReport

  package init(annotation: String, of resource: KubernetesObject, _ attempt: Attempt, sources: @escaping Sources) {
    self.annotation = annotation
    self.attempt = attempt
    self.sources = sources
    report = HoldReport(resource: resource.uid, attempt: attempt)
  }

  /// Returns the annotation that records which state of the server's data a Secret's newly read values come from, or
  /// nil for none.
  /// - Parameters:
  ///   - live: the Secret as it is in Kubernetes, or nil if it does not exist.
  ///   - isChanged: whether the new data differs from the Secret's.
  ///   - losesValues: whether the new data replaces or removes a value.
  /// - Throws: if the Secret is frozen, because the write would replace a value that the server may have lost.
  package func next(for live: KubernetesObject?, isChanged: Bool, losesValues: Bool) throws(Interruption) -> String? {
    let next = try next(after: live?.annotations[annotation], isChanged: isChanged) {
      () throws(Interruption) in
      guard losesValues, let live else { return }
      // Poll for the release of the frozen Secret, because the operator does not watch Secrets that others created.
      attempt.lookAgain(after: .seconds(15))
      try report.send(live.name, reads: try sources() + attempt.triggers.storedReads)
      throw .failed(
        reason: Self.frozenReason,
        "the Secret \(live.name) is held: the server is another one or has gone back in time, so its values may exist "
          + "nowhere else. Keep them with `coffer kubernetes import-secrets`, or drop them with `release-secrets`")
    }
    try report.withdraw()
    attempt.memory.origin = next ?? ""
    attempt.triggers.hasNotedOrigin = true
    return next
  }

  /// Throws if the Secret is frozen. This check follows a sync that has failed, for example because the server lacks
  /// the secret.
  package func checkAfterFailure(_ name: ObjectName) throws(Interruption) {
    guard !attempt.triggers.storedReads.isEmpty, attempt.memory.origin != "",
      let live = try attempt.get(.secret, name), live.annotations[annotation] != nil
    else { return }
    let remembered = attempt.memory.origin
    _ = try next(for: live, isChanged: true, losesValues: true)
    attempt.memory.origin = remembered
  }

  package func mayDelete(_ live: KubernetesObject) throws(Interruption) -> Bool {
    guard let note = live.annotations[annotation], !attempt.triggers.storedReads.isEmpty else { return true }
    let states = Self.states(note)
    let response = try ask(states, attempt.triggers.storedReads)
    return states.allSatisfy(response.included.contains)
  }

  /// Updates the annotation that records which state of the server's data a Secret came from, for a Secret that agrees
  /// with the server. After a restore, the Secret thereby gets a state that the server's history includes. Otherwise
  /// the operator would refuse its next change, to protect values that seem lost.
  package func confirm(_ name: ObjectName) throws(Interruption) {
    guard !attempt.triggers.hasNotedOrigin, !attempt.triggers.storedReads.isEmpty else { return }
    if let known = attempt.memory.origin {
      if try next(after: known.isEmpty ? nil : known, isChanged: false, isLost: {}) ?? "" == known { return }
    }
    guard var live = try attempt.get(.secret, name) else { return }
    let note = try next(for: live, isChanged: false, losesValues: false)
    guard note != live.annotations[annotation] else { return }
    attempt.memory.origin = nil
    live.annotations[annotation] = note
    _ = try attempt.replace(.secret, live)
  }

  /// For a resource that reads at no interval: whether the server's history lacks the state in the Secret's annotation.
  /// Then the resource must sync, which renews the annotation or freezes the Secret. Otherwise a restore that has lost
  /// nothing would freeze it at its next change, however late that is.
  ///
  /// It also lets the next attempt begin whenever the server's event stream begins again, as it does after a restore.
  package func isOutdated(_ name: ObjectName) throws(Interruption) -> Bool {
    if attempt.memory.origin == nil {
      attempt.memory.origin = try attempt.get(.secret, name)?.annotations[annotation] ?? ""
    }
    let states = Self.states(attempt.memory.origin ?? "")
    if states.isEmpty { return false }
    var reads: [ServerRequest] = []
    for read in try sources() where !reads.contains(where: read.hasSameServer) { reads.append(read) }
    for read in reads { attempt.triggers.follow(read, path: Self.statePath) }
    do throws(Interruption) {
      let included = try ask(states, reads).included
      return !reads.isEmpty && !states.allSatisfy(included.contains)
    } catch {
      guard case .server = error else { throw error }
      attempt.lookAgain(after: Attempt.defaultInterval)
      return false
    }
  }

  /// After a sync of a resource that reads at no interval. See `isOutdated`.
  package func followRestores() {
    guard attempt.memory.origin?.isEmpty == false else { return }
    for read in attempt.triggers.storedReads { attempt.triggers.follow(read, path: Self.statePath) }
  }

  private func next(
    after note: String?, isChanged: Bool, isLost: () throws(Interruption) -> Void
  ) throws(Interruption) -> String? {
    if attempt.triggers.storedReads.isEmpty { return note }
    let old = Self.states(note ?? "")
    let response: HistoryResponse
    do throws(Interruption) {
      response = try ask(old, attempt.triggers.storedReads, skipsRefusers: !isChanged)
      if !isChanged, !old.isEmpty, response.states.isEmpty { try requireWorkingLogins() }
    } catch {
      guard case .server = error, !isChanged else { throw error }
      return note
    }
    let isIncluded = old.allSatisfy(response.included.contains)
    if !isIncluded { try isLost() }
    if !isChanged, isIncluded, !old.isEmpty { return note }
    return response.states.isEmpty ? nil : response.states.joined(separator: ",")
  }

  /// A server without states, such as Vault, refuses the question in the same way as Coffer refuses a token that has
  /// just ended. Only the first is a reason to drop the annotation.
  private func requireWorkingLogins() throws(Interruption) {
    for var read in attempt.triggers.storedReads {
      read.isOptional = true
      _ = try attempt.sendUnexplained(read)
    }
  }

  private static func states(_ note: String) -> [String] { note.split(separator: ",").prefix(32).map(String.init) }

  /// Asks each server that this reconciliation has read from for the current state of its data, and which of the `old`
  /// states its history includes. A missing one means a rollback or another cluster.
  /// - Parameter skipsRefusers: leaves out servers that have refused lately. One can have been migrated since, so new
  ///   values are always worth the question.
  private func ask(_ old: [String], _ reads: [ServerRequest], skipsRefusers: Bool = false) throws(Interruption)
    -> HistoryResponse
  {
    var response = HistoryResponse()
    for read in reads {
      let address = read.login.connection.address
      if old.isEmpty, skipsRefusers, let time = attempt.memory.stateRefusals[address], time <= attempt.now,
        attempt.now - time < Self.pauseAfterRefusal
      {
        continue
      }
      var question = ServerRequest(read.login, "GET", Self.statePath).inNamespace(read.namespace)
      question.query = [("since", old.joined(separator: ","))]
      question.isOptional = true
      var data: JSONObject?
      do throws(Interruption) { data = try attempt.sendUnexplained(question).data } catch {
        guard case .server(let failure) = error else { throw error }
        switch failure {
        case .absent, .refused(403...405, _): break
        case .unrecognized where old.isEmpty: continue
        default: throw error
        }
      }
      let state = data?["state"]?.stringValue ?? ""
      attempt.memory.stateRefusals[address] = state.isEmpty ? attempt.now : nil
      if !state.isEmpty { response.states.append(state) }
      response.included.formUnion(data?["included"]?.arrayValue?.compactMap(\.stringValue) ?? [])
    }
    return response
  }
}

extension Triggers {
  /// Records one read of a stored value for each server, so that the operator can ask that server whether its data has
  /// gone back in time. Credentials and certificates that the server issues are left out, because it can make new ones,
  /// and serves no password of a static role that it has not verified.
  mutating func noteStored(_ request: ServerRequest, _ response: ServerResponse?) {
    // A KV secret can be in a folder with the name of the static roles' route.
    let isStaticRole = CredentialPaths.isStaticRole(request.path) && response?.data?["last_vault_rotation"] != nil
    guard request.method == "GET", !request.isCheck, !request.isOptional, !request.path.hasPrefix("sys/"),
      response?.endsWithToken != true, !isStaticRole, !storedReads.contains(where: request.hasSameServer)
    else { return }
    storedReads.append(request)
  }
}

extension ServerRequest {
  fileprivate func hasSameServer(as other: ServerRequest) -> Bool {
    login.connection.address == other.login.connection.address
  }
}
