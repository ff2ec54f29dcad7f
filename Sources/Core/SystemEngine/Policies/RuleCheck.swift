internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// Finds the rules that no request to this server can match. It uses only the mounts that the caller may see.
struct RuleCheck {
  enum Kind: String {
    case missingData = "missing_data"
    case noMount = "no_mount"
    case noRoute = "no_route"
    case unusedCapability = "unused_capability"
    case unchecked
    case uncheckedPlugin = "unchecked_plugin"
  }

  struct Finding {
    let kind: Kind
    /// Relative to the namespace in which it was checked.
    let rule: RuleOutline
    /// As written.
    let path: String
    /// Continues a sentence that begins with the rule.
    let text: String
    let suggestion: String

    var matchesNothing: Bool { [.missingData, .noMount, .noRoute].contains(kind) }

    var json: JSONValue {
      [
        "kind": .string(kind.rawValue), "line": .int(rule.line), "path": .string(path),
        "text": .string("path \"\(path)\" \(text)"), "suggested_path": .string(suggestion),
      ]
    }
  }

  private struct OutOfTime: Error {}

  /// Every token may ask, so the work is small.
  private static let timeLimit: TimeSpan = .seconds(2)
  private static let maxRules: Int = 1000
  private static let maxPathBytes: Int = 512

  private let call: Call
  private let namespace: Namespace
  /// The way from the policy's namespace to this one. The rules are relative to this one.
  private let prefix: String
  private let hasNamespacesBelow: Bool
  private let mounts: [Mount]
  /// The classes of which the caller may list all mounts.
  private let listed: [MountClass]
  private let rules: [RuleOutline]
  private let deadline: Deadline

  init(_ rules: [RuleOutline], _ call: Call) throws {
    try self.init(rules, prefix: "", until: Deadline(after: Self.timeLimit), call)
  }

  /// The rules that name a secret of KV version 2 without `data/`. This is quick, because it skips all other mounts.
  static func missingData(in rules: [RuleOutline], _ call: Call) throws -> [Finding] {
    let versioned = try rules.filter { rule in
      let destination = try call.destination(of: rule.path)
      return try VersionedPathHint(destination.path, in: destination.call.namespace) != nil
    }
    return versioned.isEmpty ? [] : try RuleCheck(versioned, call).findings().filter { $0.kind == .missingData }
  }

  private init(_ rules: [RuleOutline], prefix: String, until deadline: Deadline, _ call: Call) throws {
    let (session, state): (Session, ActiveState) = try call.active
    guard let token = session.token else { throw EngineError.denied }
    let acl = token.isRoot ? nil : try state.acl(for: token, in: call.namespace)
    let listed: [MountClass] = [.secret, .auth].filter {
      acl?.decide(.read, path: $0 == .auth ? "sys/auth" : "sys/mounts", parameters: [:], wrapTTL: nil).isAllowed ?? true
    }
    self.listed = listed
    namespace = try call.namespace
    mounts = try (namespace.mounts.all(.secret) + namespace.mounts.all(.auth)).filter {
      try $0.type.isSingleton || listed.contains($0.entry.mountClass)
        || SystemEngine.visibility(of: $0, token, call) != .hidden
    }
    self.rules = rules
    self.prefix = prefix
    self.deadline = deadline
    self.call = call
    hasNamespacesBelow = try !call.subtree.children().isEmpty
  }

  func findings() throws -> [Finding] {
    var below: StringMap<RuleCheck> = [:]
    var found: [Finding] = []
    for (index, rule) in rules.enumerated() {
      if index == Self.maxRules {
        return found + [finding(.unchecked, rule, "and the later rules were not checked: there are too many.")]
      }
      do {
        if let finding = try check(rule, below: &below) { found.append(finding) }
      } catch is OutOfTime {
        return found + [finding(.unchecked, rule, "and the later rules were not checked: it took too long.")]
      }
    }
    return found
  }

  /// Checks the rule in the namespace that its path leads to.
  /// - Parameter below: the checks of the descendants so far, by their prefix.
  private func check(_ rule: RuleOutline, below: inout StringMap<RuleCheck>) throws -> Finding? {
    if deadline.hasPassed { throw OutOfTime() }
    let destination = try call.destination(of: rule.path)
    let way = destination.prefix
    guard !way.isEmpty, !rule.isMalformed, let relative = rule.relative(to: way) else {
      return try check(rule)
    }
    if below[way] == nil {
      let there = rules.prefix(Self.maxRules).compactMap { $0.relative(to: way) }
      below[way] = try RuleCheck(there, prefix: way, until: deadline, destination.call)
    }
    return try below[way]?.check(relative)
  }

  private func check(_ rule: RuleOutline) throws(OutOfTime) -> Finding? {
    guard rule.path.utf8.count <= Self.maxPathBytes else {
      return finding(.unchecked, rule, "was not checked: it is too long.")
    }
    if rule.isMalformed { return nil }
    let home = mounts.first { (rule.path + "/").hasPrefix($0.entry.requestPath) }
    if home?.engine.external != nil {
      return finding(.uncheckedPlugin, rule, "was not checked: only the mount's plugin knows its paths.")
    }
    // Nobody means `secret/{{…}}/*` for an entity with the name "data".
    let shape = home?.isVersionedKV == true ? rule.sampleShape : rule.shape
    let reached =
      home.map { [$0] }
      ?? mounts.filter { (shape + PathShape("/")).overlaps(PathShape($0.entry.requestPath) + .anyText) }
    let offered = try operations(at: shape, in: reached)
    let unused = unusedOperations(of: rule, offered: offered, in: home)
    if !offered.isEmpty, unused.isEmpty { return nil }
    guard home != nil || seesAllMounts(for: rule) else {
      return finding(.unchecked, rule, "was not checked: you may not see all mounts.")
    }
    if hasNamespacesBelow,
      rule.path.utf8.prefix(while: { $0 != UInt8(ascii: "/") }).contains(where: "+*{".utf8.contains)
    {
      return finding(.unchecked, rule, "was not checked: it can match paths of the namespaces below.")
    }
    if reached.isEmpty { return finding(.noMount, rule, "matches nothing: nothing is mounted there.") }
    if offered.isEmpty {
      guard let home, RuleWithoutData(rule, mount: home.entry.requestPath) != nil,
        let hint = VersionedPathHint(rule.path, in: namespace, prefix: prefix)
      else {
        return finding(.noRoute, rule, "matches nothing: the engine has no such path.")
      }
      return finding(.missingData, rule, "matches nothing. " + hint.advice, suggestion: hint.dataPath)
    }
    var text = "has no use for \(Self.names(Set(unused))). It supports \(Self.names(offered))."
    if unused.contains(.list), let path = listPath(for: rule, in: home) {
      text += " Lists need \"\(prefix)\(path)\"."
    }
    return finding(.unusedCapability, rule, text)
  }

  private func seesAllMounts(for rule: RuleOutline) -> Bool {
    (listed.contains(.secret) || rule.path.hasPrefix("auth/"))
      && (listed.contains(.auth) || !rule.shape.overlaps(PathShape("auth/") + .anyText))
  }

  private func operations(at shape: PathShape, in mounts: [Mount]) throws(OutOfTime) -> Set<Operation> {
    var found: Set<Operation> = []
    for mount in mounts {
      if deadline.hasPassed { throw OutOfTime() }
      for route in namespace.routes(of: mount) {
        let operations = mount.operations(of: route)
        if !found.isSuperset(of: operations), mount.shapes(of: route.pattern).contains(where: shape.overlaps) {
          found.formUnion(operations)
        }
      }
    }
    return found
  }

  private func unusedOperations(of rule: RuleOutline, offered: Set<Operation>, in mount: Mount?) -> [Operation] {
    let granted = rule.capabilities.compactMap { Operation(rawValue: $0) }
    return granted.filter { operation in
      if offered.contains(operation) { return false }
      // The two are written as a pair, which does what its author means.
      if operation == .create { return !(granted.contains(.update) && offered.contains(.update)) }
      guard operation == .list else { return true }
      // Subscriptions to events need `list` on the path of the object.
      if rule.capabilities.contains("subscribe") { return false }
      guard let path = listPath(for: rule, in: mount) else { return true }
      return !rules.prefix(Self.maxRules).contains { $0.path == path && $0.capabilities.contains("list") }
    }
  }

  /// Where KV version 2 lists the secrets of a rule for `data/`.
  private func listPath(for rule: RuleOutline, in mount: Mount?) -> String? {
    guard let mount, mount.isVersionedKV else { return nil }
    let point = mount.entry.requestPath
    return rule.path.after(prefix: point + "data/").map { "\(point)metadata/\($0)" }
  }

  private static func names(_ operations: Set<Operation>) -> String {
    operations.subtracting([.header]).map(\.rawValue).sorted().joined(separator: ", ")
  }

  private func finding(_ kind: Kind, _ rule: RuleOutline, _ text: String, suggestion: String = "") -> Finding {
    Finding(kind: kind, rule: rule, path: prefix + rule.path, text: text, suggestion: suggestion)
  }
}
