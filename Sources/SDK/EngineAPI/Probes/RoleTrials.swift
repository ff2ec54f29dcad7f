internal import JSONText
internal import Primitives

/// Finds the roles that have issued credentials before, and no longer can although their system works: for example,
/// because the engine's account has lost a right.
///
/// A trial repeats the role's last successful request, so it cannot contain the mistake of the client whose request has
/// failed. It revokes the credentials at once.
final class RoleTrials: Sendable {
  private struct Trial: Record {
    var path: String = ""
    var role: String = ""
    var isWrite: Bool = false
    var fields: JSONObject = [:]
    var error: String = ""

    static let schema: RecordSchema<Trial> = RecordSchema("the failure of a role") { trial in
      trial.state(\.path, "path").essential()
      trial.state(\.role, "role").essential()
      trial.state(\.isWrite, "is_write")
      trial.state(\.fields, "fields")
      trial.state(\.error, "error")
    }
  }

  /// Each member has the names of roles as its keys.
  private struct State {
    var schedule: ProbeSchedule = ProbeSchedule()
    var lastSuccesses: StringMap<Trial> = [:]
    /// Failed requests without fields. They are tried if the role has leases, as after a change of the leader.
    var plainFailures: StringMap<Trial> = [:]
  }

  private struct TrialOrigin: CallOrigin {}

  private let engine: any ProbedEngine
  private let context: MountContext
  private let failures: StoredCollection<Trial>
  private let state: Locked<State> = Locked(State())

  init(_ engine: any ProbedEngine) {
    self.engine = engine
    context = engine.context
    failures = StoredCollection(context.storage, "role-failures/")
  }

  var next: Timestamp? { state.withLock { $0.schedule.next } }

  /// Runs a request for credentials.
  func observe(_ call: Call, _ run: () throws -> Reply) throws -> Reply {
    if call.origin is TrialOrigin { return try run() }
    let trial = Trial(path: call.path, role: call.capture("name"), isWrite: call.operation.isWrite, fields: call.fields)
    let revision = context.probes.revision
    do {
      let reply = try run()
      // A one-time code cannot be used again.
      if call.fields["mfa_code"] == nil { state.withLock { $0.lastSuccesses[trial.role] = trial } }
      return reply
    } catch {
      // Only a request that has reached the other system counts.
      guard context.probes.revision != revision, try engine.system(ofRole: trial.role) != nil else { throw error }
      reschedule { state, now in
        if call.fields.members.isEmpty { state.plainFailures[trial.role] = trial }
        state.schedule.request(trial.role, isUrgent: false, now: now)
      }
      throw error
    }
  }

  /// A changed role may refuse the fields of earlier requests.
  func noteChange() {
    reschedule { state, now in
      state.lastSuccesses = state.lastSuccesses.filter { $0.value.fields.members.isEmpty }
      state.schedule.retryFailing(now: now)
    }
  }

  private func reschedule(_ change: (inout State, Timestamp) -> Void) {
    let now = context.clock.now()
    state.withLock { change(&$0, now) }
    if let next { context.requestWork(next) }
  }

  /// Runs the trials that are due.
  /// - Parameter hasFailed: whether the probe of a system fails, which says more than the trials of its roles.
  func run(in mount: MountedEngine, now: Timestamp, hasFailed: (String) throws -> Bool) throws {
    let failing = try stored()
    let due = state.withLock { state in
      for trial in failing { state.schedule.resume(failing: trial.role, now: now) }
      return state.schedule.due(at: now)
    }
    for role in due {
      let record = failures[PercentEncoding.encode(role)]
      let known = try record.get()
      var isFailing = known != nil
      defer {
        let end = context.clock.now()
        state.withLock { [isFailing] in $0.schedule.finish(role, isFailing: isFailing, now: end) }
      }
      var failure: Trial?
      if let system = try engine.system(ofRole: role), var trial = try example(of: role, failure: known) {
        if try hasFailed(system) { continue }
        if let error = try error(of: trial, in: mount) {
          trial.error = String(decoding: error.utf8.prefix(1000), as: UTF8.self)
          failure = trial
        }
      }
      // The error can name the account, which differs each time. So only the first one is stored.
      if let failure, known == nil { try record.put(failure) }
      if failure == nil, known != nil { try record.delete() }
      isFailing = failure != nil
    }
  }

  /// The request to repeat. Nil for a role that has never worked.
  private func example(of role: String, failure: Trial?) throws -> Trial? {
    let (success, plain): (Trial?, Trial?) = state.withLock { ($0.lastSuccesses[role], $0.plainFailures[role]) }
    if let known = success ?? failure { return known }
    return try plain.flatMap { try context.leaseData($0.path + "/").isEmpty ? nil : $0 }
  }

  private func error(of trial: Trial, in mount: MountedEngine) throws -> String? {
    guard let match = try mount.match(trial.path, isList: false) else { return nil }
    let call = Call(
      id: context.random.uuid(), operation: trial.isWrite ? .update : .read, mountPoint: context.path(),
      path: match.path, captures: match.captures, fields: trial.fields, rawBody: [], headers: [:], remoteAddress: "",
      now: context.clock.now(), principal: nil, wrapTTL: nil, origin: TrialOrigin())
    do {
      // If the revocation fails, the engine finds the account by the record of its creation.
      if let lease = try match.route.run(call).lease { try? engine.revoke(lease) }
      return nil
    } catch let error as EngineError { return error.description }
  }

  private func stored() throws -> [Trial] { try failures.names().compactMap { try failures[$0].get() } }

  func problems() throws -> [EngineProblem] { try stored().map { EngineProblem(.role, of: $0.role, error: $0.error) } }
}
