internal import AccessPolicy
internal import JSONText
internal import Primitives

/// Collects the decisions of policies about the requests of a log. Equal changes are counted together.
struct Simulation {
  struct Change {
    let verdict: Verdict
    let operation: AccessOperation
    let path: String
    let policies: [String]
    let reason: String
    let rules: [RuleReference]
    let example: String
    var count = 1
    var first: String
    var last: String
  }

  private struct Key: Hashable {
    let verdict: Verdict
    let operation: String
    let path: String
    let policies: [String]
    let reason: String
  }

  /// Further kinds of changes are only counted.
  private static let maxChanges = 10_000

  private(set) var requests = 0
  private(set) var unreadable = 0
  private(set) var ofRoot = 0
  private(set) var unchanged = 0
  private(set) var changes: [Change] = []
  private(set) var changesNotShown = 0
  /// Whether a request would be denied or need an approval, and did not before.
  private(set) var restricts: Bool = false
  private var indexes: [Key: Int] = [:]
  /// The number of requests that could not be evaluated, by reason.
  private(set) var notEvaluated: StringMap<Int> = [:]
  private var uses: [RuleReference: StringSet] = [:]

  mutating func countUnreadable() { unreadable += 1 }
  mutating func countRoot() {
    requests += 1
    ofRoot += 1
  }

  mutating func countNotEvaluated(_ reason: String) {
    requests += 1
    notEvaluated[reason, default: 0] += 1
  }

  mutating func add(_ request: AuditedRequest, _ judgement: PartialDecision) {
    switch judgement {
    case .unknown(let reason): countNotEvaluated(reason)
    case .allowed(let rules):
      for rule in rules { uses[rule, default: []].insert(request.operation.rawValue) }
      count(request, .allow, request.verdict == .approval ? "allowed now, without an approval" : "allowed now", rules)
    case .refused(.needsApproval, let rules):
      for rule in rules { uses[rule, default: []].insert(request.operation.rawValue) }
      count(request, .approval, "needs approval", rules)
    case .refused(let refusal, let rules): count(request, .deny, refusal.description, rules)
    case .missingSudo(let rules):
      count(
        request, .deny, "the path is protected, and the rule that decides does not grant \"sudo\"", rules)
    }
  }

  private mutating func count(
    _ request: AuditedRequest, _ verdict: Verdict, _ reason: String, _ rules: [RuleReference]
  ) {
    requests += 1
    guard verdict != request.verdict else {
      unchanged += 1
      return
    }
    if verdict == .deny || request.verdict == .allow { restricts = true }
    let path = request.namespace + request.path
    let policies = request.policies.map(\.qualified)
    let key = Key(
      verdict: verdict, operation: request.operation.rawValue, path: path, policies: policies,
      reason: reason)
    if let index = indexes[key] {
      changes[index].count += 1
      changes[index].last = request.time
    } else if changes.count < Self.maxChanges {
      indexes[key] = changes.count
      changes.append(
        Change(
          verdict: verdict, operation: request.operation, path: path, policies: policies,
          reason: reason, rules: rules, example: request.id, first: request.time, last: request.time))
    } else {
      changesNotShown += 1
    }
  }

  var denied: [Change] { changes.filter { $0.verdict == .deny } }
  var allowed: [Change] { changes.filter { $0.verdict == .allow } }
  var needingApproval: [Change] { changes.filter { $0.verdict == .approval } }

  /// A rule with capabilities that no request of the log needed.
  struct Unused {
    let rule: RuleReference
    /// The unused capabilities. All capabilities if no request needed the rule.
    let capabilities: [String]
    let isWhole: Bool
  }

  /// Logs do not show the use of `sudo` and `deny`, so these are left out.
  func unused(_ rules: [RuleReference]) -> [Unused] {
    rules.compactMap { rule in
      let granted = rule.capabilities.filter { $0 != "sudo" && $0 != "deny" }
      let used = uses[rule] ?? []
      let left = granted.filter { !used.contains($0) }
      return left.isEmpty ? nil : Unused(rule: rule, capabilities: left, isWhole: used.isEmpty)
    }
  }
}
