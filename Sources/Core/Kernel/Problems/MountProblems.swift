internal import EngineAPI
internal import Primitives
package import ServerProblems

extension Namespace {
  /// The problems that the engines of this namespace report. Their subjects begin with the namespace's path. A
  /// tenant gets few places in the server's list, and its own `doctor` shows all.
  package func mountProblems() throws -> [ServerProblem] {
    try workingMounts.flatMap { mount in try mount.problems().map { serverProblem($0, of: mount) } }
  }

  /// Repeats the check that has found the problem with this ID, even if that sends a refused password.
  /// - Returns: the problem, if it lasts.
  package func checkAgain(_ id: String) throws -> ServerProblem? {
    for mount in workingMounts {
      func find() throws -> EngineProblem? {
        try mount.problems().first { serverProblem($0, of: mount).id == id }
      }
      guard let problem = try find() else { continue }
      guard try mount.engine.checkAgain(problem) else {
        throw EngineError.invalid("no check can end this problem: \(ProblemKind(problem.kind).remedy)").concerning("id")
      }
      return try find().map { serverProblem($0, of: mount) }
    }
    throw EngineError.invalid("no problem of a mount has this ID: coffer doctor lists them").concerning("id")
  }

  private var workingMounts: [Mount] { (mounts.all(.secret) + mounts.all(.auth)).filter(\.takesRequests) }

  private func serverProblem(_ problem: EngineProblem, of mount: Mount) -> ServerProblem {
    let kind = ProblemKind(problem.kind)
    let subject = path.description + mount.entry.requestPath + problem.name
    var found = ServerProblem(kind, "\(kind.summary): \(subject): \(problem.error)", of: subject)
    found.isConsequence = problem.isConsequence
    found.scope = id.isRoot ? ServerProblem.Scope(mount.entry.requestPath) : .init(path.description, limit: 3)
    return found
  }
}

extension Mount {
  fileprivate func problems() throws -> [EngineProblem] {
    let options = engine.external == nil ? MountOptions(of: entry).contradictions : []
    return try engine.problems() + options.map { $0.problem(of: "options") }
  }
}

/// Collects the mounts' problems of the namespaces below the root, a few namespaces at each examination.
final class TenantProblems: Sendable {
  private struct State {
    var remaining: [NamespaceID] = []
    var problems: [NamespaceID: [ServerProblem]] = [:]
    var hasSeenAll: Bool = false
  }

  private static let namespacesPerExamination: Int = 200

  private let state: Locked<State> = Locked(State())

  /// Only one thread calls it at a time.
  /// - Returns: all known problems, and whether each namespace has been examined.
  func examine(_ namespaces: NamespaceTree) -> (problems: [ServerProblem], isComplete: Bool) {
    guard namespaces.isInUse else { return ([], true) }
    var state = self.state.withLock { $0 }
    if state.remaining.isEmpty { state.remaining = namespaces.ids.filter { !$0.isRoot } }
    for _ in 0..<Self.namespacesPerExamination {
      guard let id = state.remaining.popLast() else { break }
      // A namespace that cannot be read keeps its problems, and does not hide those of the others.
      guard let problems = try? namespaces.namespace(id)?.mountProblems() else { continue }
      state.problems[id] = problems.isEmpty ? nil : problems
    }
    state.problems = state.problems.filter { namespaces.path(of: $0.key) != nil }
    state.hasSeenAll = state.hasSeenAll || state.remaining.isEmpty
    self.state.withLock { [state] in $0 = state }
    return (state.problems.values.joined().sorted { $0.id < $1.id }, state.hasSeenAll)
  }
}

extension ProblemKind {
  fileprivate init(_ kind: EngineProblem.Kind) {
    self =
      switch kind {
      case .rotation: .rotationFailed
      case .connection: .connectionFailed
      case .probe: .probeFailed
      case .unverified: .rotationUnverified
      case .leftover: .rotationLeftover
      case .conflict: .accountConflict
      case .outdated: .credentialOutdated
      case .unchecked: .credentialUnverified
      case .refused: .credentialRefused
      case .inconclusive: .checkInconclusive
      case .unleased: .accountLeftover
      case .sessions: .sessionsOpen
      case .role: .roleFailing
      case .expiring: .credentialExpiring
      case .plugin: .pluginFailing
      case .unconfirmed: .revocationUnconfirmed
      case .interrupted: .requestInterrupted
      case .contradiction: .restrictionIneffective
      case .omitted: .problemsOmitted
      }
  }
}
