package import IdentityTemplates
package import JSONText
package import Primitives

/// What the rules say about a request. `RouteRequirement.verdict` adds what its route requires.
package struct AccessDecision: Sendable, Equatable {
  /// Why the request is denied; nil if the rules allow it. A protected path also requires `hasSudo`.
  package let refusal: DenialReason?
  let hasSudo: Bool
  /// The policies that grant the capability; empty if it is not granted.
  package let grantingPolicies: [PolicyName]
  package let isRoot: Bool
  /// Nil unless rules with factors grant the operation.
  var controlled: ControlledAccess?

  init(
    refusal: DenialReason? = nil, hasSudo: Bool = false, grantingPolicies: [PolicyName] = [], isRoot: Bool = false
  ) {
    self.refusal = refusal
    self.hasSudo = hasSudo
    self.grantingPolicies = grantingPolicies
    self.isRoot = isRoot
  }

  /// Whether the rules allow the operation.
  package var isAllowed: Bool { refusal == nil }
}

/// The rule that decides about a request, and its position in the ACL. It is a class, so that a request does not copy
/// the permissions.
final class DecidingRule: Sendable {
  enum Location {
    case exact, exactWithoutSlash
    case prefix(Int)
    case segmented(Int)
    /// A rule that applies through another spelling or another path.
    case written(PolicyPath)
  }
  let location: Location
  let permissions: Permissions

  init(location: Location, permissions: Permissions) {
    self.location = location
    self.permissions = permissions
  }

  convenience init(_ pattern: PolicyPath, _ permissions: Permissions) {
    self.init(location: .written(pattern), permissions: permissions)
  }

  var denies: Bool { permissions.capabilities.contains(.deny) }
}

/// The combined rules of all policies of a token. Exactly one rule, the most specific match, decides about a request.
///
/// Callers pass paths that are relative to the target namespace. Rules are kept relative to the token's namespace, so
/// they have the precedence of their complete paths.
package final class CompiledACL: Sendable {
  /// An array would hash its bytes one by one.
  private struct ExactPath: Hashable {
    let bytes: [UInt8]

    func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }
  }

  private struct PrefixRule: Sendable {
    let prefix: [UInt8]
    /// The index of the longest other prefix that is a prefix of this one.
    let shorter: Int?
    let precedence: Precedence
    let deciding: DecidingRule
    var permissions: Permissions { deciding.permissions }
  }

  private struct SegmentRule: Sendable {
    let segments: [PolicyPath.Segment]
    let isOpen: Bool
    let precedence: Precedence
    let deciding: DecidingRule
    var permissions: Permissions { deciding.permissions }
  }

  package let isRoot: Bool
  /// For a token with only some policies of its identity: the rules of all of them, which must allow a request, too.
  let ceiling: CompiledACL?
  /// Without a `deny` or a factor, the other paths of a request need not be looked up.
  package let hasDenials: Bool
  /// If false, nothing in a `RequestMeaning` but the route's other names can change a decision.
  package let needsMeaning: Bool
  /// The way from the token's namespace to the target.
  let base: [UInt8]
  let rules: [PolicyPath: Permissions]
  /// The paths that a normal form can change.
  let unusual: [PolicyPath]
  /// The rules that no index finds, and the size of the largest rules for parameters.
  let scannedRules: Int
  let parameterBytes: Int
  private let exact: [ExactPath: DecidingRule]
  /// Sorted by bytes.
  private let prefixes: [PrefixRule]
  /// Sorted by precedence, highest first.
  private let segmented: [SegmentRule]

  /// Rules whose templates have no value for the subject are omitted. The root policy has an effect only if it is the
  /// only policy.
  package convenience init(_ policies: [Policy], subject: TemplateSubject?) {
    self.init([PolicyLevel(policies, subject: subject)], target: "")
  }

  /// - Parameter target: the complete path of the namespace of the requests.
  package convenience init(_ levels: [PolicyLevel], target: String) {
    var joined: [PolicyPath: Permissions] = [:]
    for placed in levels.rules(for: target) {
      guard let pattern = placed.pattern else { continue }
      let permissions = placed.permissions
      if var existing = joined[pattern] {
        existing.join(permissions)
        joined[pattern] = existing
      } else {
        joined[pattern] = permissions
      }
    }
    self.init(
      joined, base: levels.way(to: target) ?? [], isRoot: levels.isRoot,
      ceiling: levels.hasLimitingPolicies ? CompiledACL(levels.widened, target: target) : nil)
  }

  /// Allows everything.
  package static let root: CompiledACL = CompiledACL([:], base: [], isRoot: true)
  /// Allows nothing.
  package static let empty: CompiledACL = CompiledACL([:], base: [])

  init(_ joined: [PolicyPath: Permissions], base: [UInt8], isRoot: Bool = false, ceiling: CompiledACL? = nil) {
    self.base = base
    self.ceiling = ceiling
    self.isRoot = isRoot
    rules = joined
    hasDenials =
      ceiling?.hasDenials ?? joined.values.contains { $0.capabilities.contains(.deny) || !$0.control.isEmpty }
    unusual = joined.keys.filter(\.isUnusual)
    scannedRules = unusual.isEmpty ? joined.keys.count { if case .segments = $0 { true } else { false } } : joined.count
    parameterBytes = joined.values.map(\.parameters.bytes).max() ?? 0
    needsMeaning =
      ceiling?.needsMeaning == true || hasDenials || !unusual.isEmpty
      || joined.values.contains { !$0.parameters.isEmpty }
    var exact: [ExactPath: DecidingRule] = [:]
    var byPrefix: [(prefix: [UInt8], permissions: Permissions)] = []
    var bySegments: [(segments: [PolicyPath.Segment], isOpen: Bool, precedence: Precedence, permissions: Permissions)] =
      []
    for (pattern, permissions) in joined {
      switch pattern {
      case .exact(let path): exact[ExactPath(bytes: path)] = DecidingRule(location: .exact, permissions: permissions)
      case .prefix(let prefix): byPrefix.append((prefix, permissions))
      case .segments(let segments, let isOpen):
        bySegments.append((segments, isOpen, Precedence(segments: segments, isOpen: isOpen), permissions))
      }
    }
    byPrefix.sort { $0.prefix.lexicographicallyPrecedes($1.prefix) }
    var prefixes: [PrefixRule] = []
    for (prefix, permissions) in byPrefix {
      var shorter = prefixes.indices.last
      while let at = shorter, !prefix.starts(with: prefixes[at].prefix) { shorter = prefixes[at].shorter }
      prefixes.append(
        PrefixRule(
          prefix: prefix, shorter: shorter, precedence: Precedence(prefix: prefix),
          deciding: DecidingRule(location: .prefix(prefixes.count), permissions: permissions)))
    }
    self.exact = exact
    self.prefixes = prefixes
    segmented = bySegments.sorted { $0.precedence > $1.precedence }.enumerated().map { index, rule in
      SegmentRule(
        segments: rule.segments, isOpen: rule.isOpen, precedence: rule.precedence,
        deciding: DecidingRule(location: .segmented(index), permissions: rule.permissions))
    }
  }

  /// - Parameters:
  ///   - parameters: the request's body and query.
  ///   - wrapTTL: the requested wrapping; nil if there is none.
  package func decide(
    _ operation: AccessOperation, path: String, parameters: JSONObject, wrapTTL: TimeSpan?,
    meaning: RequestMeaning = RequestMeaning()
  ) -> AccessDecision {
    decide(operation, path: path, meaning: meaning) {
      $0.refusal(operation, parameters, meaning.parameters, wrapTTL: wrapTTL)
    }
  }

  /// - Parameter objection: why one rule refuses the request.
  func decide(
    _ operation: AccessOperation, path: String, meaning: RequestMeaning, objection: (Permissions) -> DenialReason?
  ) -> AccessDecision {
    if isRoot { return AccessDecision(hasSudo: true, grantingPolicies: [.root], isRoot: true) }
    if case .help = operation { return AccessDecision() }
    guard let rule = rule(for: operation, path: path, spelledAs: meaning) else {
      return AccessDecision(refusal: .noRule)
    }
    let permissions = rule.permissions
    var hasSudo = permissions.capabilities.contains(.sudo)
    var refusal = objection(permissions)
    var control = permissions.control
    for other in limitingRules(beside: rule, for: operation, path: path, meaning) {
      control.join(other.permissions.control)
      hasSudo = hasSudo && other.permissions.capabilities.contains(.sudo)
      refusal = refusal ?? objection(other.permissions)
    }
    if let refusal { return AccessDecision(refusal: refusal, hasSudo: hasSudo) }
    let granting = permissions.policies(granting: CapabilitySet(operation))
    if control.isEmpty { return AccessDecision(hasSudo: hasSudo, grantingPolicies: granting) }
    return AccessDecision(
      ControlledAccess(control: control, operation: operation, hasSudo: hasSudo), grantingPolicies: granting)
  }

  /// Whether the rule that decides about the path has `deny`, or a factor for the operation.
  package func denies(_ operation: AccessOperation, _ path: String, meaning: RequestMeaning = RequestMeaning()) -> Bool
  {
    if ceiling?.denies(operation, path, meaning: meaning) == true { return true }
    guard hasDenials, let rule = rule(for: operation, path: path, spelledAs: meaning) else {
      return false
    }
    return rule.denies || !rule.permissions.control.controlled.isDisjoint(with: CapabilitySet(operation))
  }

  /// The rule that decides about the operation, for the path as it is written.
  func rule(for operation: AccessOperation, path: String) -> DecidingRule? {
    rule(bytes(path, of: operation), of: operation)
  }

  /// The token's capabilities on a path, sorted: `["root"]`, `["deny"]`, or names. A path that ends in `/` is treated
  /// as a list request. Those that need an approval are among them, so this is only for display.
  package func capabilities(_ path: String, meaning: RequestMeaning = RequestMeaning()) -> [String] {
    if isRoot { return [Policy.rootName] }
    func granted(_ operation: AccessOperation) -> CapabilitySet {
      guard let own = rule(for: operation, path: path, spelledAs: meaning) else { return [] }
      return limitingRules(beside: own, for: operation, path: path, meaning).reduce(own.permissions.capabilities) {
        $0.intersection($1.permissions.capabilities)
      }
    }
    if path.utf8.last == UInt8(ascii: "/") {
      let listed = granted(.list).subtracting(.scan)
      return (granted(.scan).contains(.scan) ? listed.subtracting(.deny).union(.scan) : listed).sortedNames
    }
    guard meaning.hasOtherSpellings else { return granted(.read).sortedNames }
    // Each operation can have its own spelling of the rule.
    return [.read, .create, .update, .patch, .delete].reduce(granted(.read)) {
      $0.union(granted($1).intersection(CapabilitySet($1)))
    }.sortedNames
  }

  /// Whether any path at or below `prefix` has a capability. `prefix` is a mount's path with its slash.
  package func hasAnyAccess(under prefix: String) -> Bool {
    if isRoot { return true }
    let mount = bytes(prefix)
    let withoutSlash = mount.last == UInt8(ascii: "/") ? mount.dropLast() : mount[...]
    for (path, rule) in exact where rule.permissions.capabilities.grantsAnything {
      if path.bytes.starts(with: mount) || path.bytes.elementsEqual(withoutSlash) { return true }
    }
    let covering = longestPrefix(of: mount[...])
    if let covering, prefixes[covering].permissions.capabilities.grantsAnything { return true }
    for rule in prefixes where rule.permissions.capabilities.grantsAnything {
      if rule.prefix.count >= mount.count, rule.prefix.starts(with: mount) { return true }
    }
    for rule in segmented where rule.permissions.capabilities.grantsAnything {
      // The prefix rule covers the whole mount and has precedence, so later rules have no effect.
      if let covering, prefixes[covering].precedence > rule.precedence { return false }
      if Self.canMatch(rule, below: mount) { return true }
    }
    return false
  }

  /// The data of sys/internal/ui/resultant-acl.
  package var resultantACL: JSONObject {
    if isRoot { return ["chroot_namespace": "", "root": true] }
    if !base.isEmpty { return CompiledACL(relativeRules, base: []).resultantACL }
    func object(_ rules: [(String, Permissions)]) -> JSONValue {
      let members = rules.sorted { $0.0.utf8.lexicographicallyPrecedes($1.0.utf8) }
      return .object(JSONObject(members: members.map { JSONObject.Member(name: $0.0, value: $0.1.resultant) }))
    }
    let exactPaths = exact.map { (PolicyPath.exact($0.key.bytes).description, $0.value.permissions) }
    let globs = prefixes.map { (PolicyPath.prefix($0.prefix).description, $0.permissions) }
    let patterns = segmented.map {
      (PolicyPath.segments($0.segments, isOpen: $0.isOpen).description, $0.permissions)
    }
    return [
      "chroot_namespace": "", "exact_paths": object(exactPaths), "glob_paths": object(globs + patterns), "root": false,
    ]
  }

  // MARK: Finding the rule

  private func bytes(_ path: String) -> [UInt8] {
    if base.isEmpty, path.utf8.first != UInt8(ascii: "/") { return Array(path.utf8) }
    return base + path.utf8.drop { $0 == UInt8(ascii: "/") }
  }

  /// The path for matching. For lists it ends with a slash.
  func bytes(_ path: String, of operation: AccessOperation) -> [UInt8] {
    var bytes = bytes(path)
    if operation.listsNames, let last = bytes.last, last != UInt8(ascii: "/") { bytes.append(UInt8(ascii: "/")) }
    return bytes
  }

  private func rule(_ path: [UInt8], of operation: AccessOperation) -> DecidingRule? {
    if let found = exact[ExactPath(bytes: path)] { return found }
    if operation.listsNames, path.last == UInt8(ascii: "/") {
      let withoutSlash = path.dropLast()
      if let found = exact[ExactPath(bytes: Array(withoutSlash))] {
        return DecidingRule(location: .exactWithoutSlash, permissions: found.permissions)
      }
      guard let forName = glob(withoutSlash) else { return glob(path[...]) }
      // Whoever denies or controls `hr/*` below an allowed `*` also means the names in `hr/`. Vault has no scans,
      // so for them the more specific rule always decides.
      guard let forFolder = glob(path[...]),
        operation == .scan || forFolder.denies || !forFolder.permissions.control.isEmpty,
        let first = precedence(of: forFolder), let second = precedence(of: forName), first > second
      else { return forName }
      return operation == .scan || forFolder.denies ? forFolder : forName.controlled(like: forFolder)
    }
    return glob(path[...])
  }

  private func precedence(of rule: DecidingRule) -> Precedence? {
    switch rule.location {
    case .exact, .exactWithoutSlash, .written: nil
    case .prefix(let at): prefixes[at].precedence
    case .segmented(let at): segmented[at].precedence
    }
  }

  private func glob(_ path: ArraySlice<UInt8>) -> DecidingRule? {
    let covering = longestPrefix(of: path)
    for rule in segmented {
      if let covering, prefixes[covering].precedence > rule.precedence { break }
      if PolicyPath.matches(rule.segments, isOpen: rule.isOpen, path) { return rule.deciding }
    }
    return covering.map { prefixes[$0].deciding }
  }

  /// The pattern of a rule that `rule(for:path:)` returned for the path.
  func pattern(of rule: DecidingRule, path: [UInt8]) -> PolicyPath {
    switch rule.location {
    case .written(let pattern): pattern
    case .exact: .exact(path)
    case .exactWithoutSlash: .exact(path.dropLast())
    case .prefix(let at): .prefix(prefixes[at].prefix)
    case .segmented(let at): .segments(segmented[at].segments, isOpen: segmented[at].isOpen)
    }
  }

  /// Binary search. Everything that sorts between a prefix of the path and the path itself starts with that prefix. So
  /// the last entry that does not sort after the path leads through its `shorter` prefixes to the longest match.
  private func longestPrefix(of path: ArraySlice<UInt8>) -> Int? {
    var low = 0
    var high = prefixes.count
    while low < high {
      let middle = (low + high) / 2
      if path.lexicographicallyPrecedes(prefixes[middle].prefix) { high = middle } else { low = middle + 1 }
    }
    var candidate = low > 0 ? low - 1 : nil
    while let at = candidate, !path.starts(with: prefixes[at].prefix) { candidate = prefixes[at].shorter }
    return candidate
  }

  /// Whether the rule matches a path that starts with `mount`, which ends with a slash.
  private static func canMatch(_ rule: SegmentRule, below mount: [UInt8]) -> Bool {
    var parts = mount.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    if parts.last?.isEmpty == true { parts.removeLast() }
    for (i, part) in parts.enumerated() {
      guard i < rule.segments.count else { return false }
      guard case .literal(let bytes) = rule.segments[i] else { continue }
      if i == rule.segments.count - 1, rule.isOpen { return part.starts(with: bytes) }
      if !part.elementsEqual(bytes) { return false }
    }
    return true
  }
}
