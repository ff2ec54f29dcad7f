internal import AccessPolicy
internal import EngineAPI
internal import Kernel
internal import Primitives

/// What the policies of a holder do in some areas. It asks for the verdict on a request to each place.
final class RuleEffects {
  enum Kind: String {
    case allowed, denied
    /// After an approval of the request, or of temporary access.
    case approval
    /// A more specific rule leaves out what is allowed around the place.
    case noAccess = "no_access"
    /// A rule without effect.
    case ineffective = "mistake"
  }

  /// The compiled policies of one way to log in.
  struct Login {
    let acl: CompiledACL
    /// Whether this is temporary access that the holder can request, and whether somebody must approve that.
    let isOnRequest: Bool
    let needsApproval: Bool
    /// False for a token without an entity.
    let canGetApproval: Bool
  }

  struct Effect: Equatable {
    let kind: Kind
    /// The index of the login.
    let login: Int
    let policy: PolicyName
    var actions: [String] = []
    var isConditional: Bool = false
    var note: String = ""
  }

  struct Placed {
    let path: String
    let isSecret: Bool
    let effect: Effect
  }

  private static let overridden: String = "The deny has no effect here, because another rule has priority."

  private let areas: [MapArea]
  private let call: Call
  private let session: Session
  /// Most holders share their places.
  private var actionsByPath: [[ByteKey]: [PathAction]] = [:]
  private(set) var isCut: Bool = false

  init(_ areas: [MapArea], _ call: Call) throws {
    self.areas = areas
    self.call = call
    session = try call.session
  }

  /// A place is left out if it is like all those around it.
  func effects(of logins: [Login]) throws -> [Placed] {
    let deadline = Deadline(after: HolderDirectory.timeLimit)
    return try areas.flatMap { area -> [Placed] in
      guard !deadline.hasPassed,
        let places = RulePlaces(
          of: logins.map(\.acl), areas: area.prefixes, scope: area.scope, areNames: area.mount != nil)?.places
      else {
        isCut = true
        return []
      }
      let requests = try places.map { try actions(at: $0.sample, in: area) }
      let all = requests.map { effects(of: logins, on: $0) }
      return places.indices.flatMap { index -> [Placed] in
        let around = places[index].parents.map { all[$0] }
        if places[index].text.contains(ExpectedSubject.unknown) { return [] }
        if !around.isEmpty, around.allSatisfy({ $0 == all[index] }) { return [] }
        let granted = StringSet(around.joined().filter { $0.kind != .denied }.flatMap(\.actions))
        let lacking = requests[index].filter { granted.contains($0.name) }
        let shown = all[index].isEmpty ? omissions(of: logins, on: lacking) : all[index]
        return shown.map { Placed(path: area.point + places[index].text, isSecret: area.mount != nil, effect: $0) }
      }
    }
  }

  private func actions(at sample: String, in area: MapArea) throws -> [PathAction] {
    let key = [ByteKey(area.point), ByteKey(sample)]
    if let known = actionsByPath[key] { return known }
    // No rule gives or takes what every token has.
    let found = try area.actions(at: sample, call).filter { !$0.verdictForAnybody.isAllowed }
    actionsByPath[key] = found
    return found
  }

  private func effects(of logins: [Login], on actions: [PathAction]) -> [Effect] {
    var found: [Effect] = []
    for action in actions {
      let asked = logins.map { login in
        let request = action.request(under: login.acl, in: session)
        return (request: request, verdict: login.acl.verdict(onAny: request))
      }
      // What one login denies or lacks does not matter if the holder has another.
      let isGranted = zip(logins, asked).contains { login, asked in
        if case .denied = asked.verdict { false } else { !login.isOnRequest }
      }
      for (index, login) in logins.enumerated() where !(login.isOnRequest && isGranted) {
        let request = asked[index].request
        func add(_ kind: Kind, _ policies: [PolicyName], isConditional: Bool = false, note: String = "") {
          for policy in policies {
            let effect = Effect(kind: kind, login: index, policy: policy, isConditional: isConditional, note: note)
            Self.add(action.name, as: effect, to: &found)
          }
        }
        let granted: Kind = login.needsApproval ? .approval : .allowed
        switch asked[index].verdict {
        case .open: continue
        case .allowed(let policies):
          let mustAsk = login.isOnRequest && !login.needsApproval
          add(granted, policies, isConditional: mustAsk || login.acl.limits(request))
        case .routeDecides(let policies): add(granted, policies, isConditional: true)
        case .needsApproval where !login.canGetApproval: continue
        case .needsApproval(_, let policies): add(.approval, policies, isConditional: login.acl.limits(request))
        case .denied(let reason):
          if reason == .denied, !isGranted, !login.isOnRequest {
            add(.denied, login.acl.decidingPolicies(for: request))
          }
          continue
        }
        if !login.isOnRequest { add(.ineffective, login.acl.overriddenDenials(for: request), note: Self.overridden) }
      }
    }
    return found
  }

  /// The policies whose rules leave out the actions.
  private func omissions(of logins: [Login], on actions: [PathAction]) -> [Effect] {
    var found: [Effect] = []
    for (index, login) in logins.enumerated() {
      for action in actions {
        for policy in login.acl.decidingPolicies(for: action.request(under: login.acl, in: session)) {
          Self.add(action.name, as: Effect(kind: .noAccess, login: index, policy: policy), to: &found)
        }
      }
    }
    return found
  }

  private static func add(_ action: String, as effect: Effect, to found: inout [Effect]) {
    let known = found.firstIndex {
      var other = $0
      other.actions = []
      return other == effect
    }
    if known == nil { found.append(effect) }
    found[known ?? found.count - 1].actions.append(action)
  }
}
