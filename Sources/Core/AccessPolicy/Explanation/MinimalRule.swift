internal import HCL
internal import JSONText
internal import Primitives

/// The smallest rule that allows a denied request when it is added to the policies. The rule is tested first. If it
/// does not help or would remove a permission, there is none.
struct MinimalRule {
  let text: String?
  let note: String

  static let none = MinimalRule(text: nil, note: "")

  static let withoutParameters = MinimalRule(
    text: nil, note: "the request's parameters were not recorded; repeat the query with them to get a rule")

  private init(text: String?, note: String) {
    self.text = text
    self.note = note
  }

  init(for request: AccessRequest, in set: PolicySet, deciding: Permissions?, pattern: PolicyPath?) {
    let path = set.acl.bytes(request.path, of: request.operation)
    guard PolicyPath(path) == .exact(path), !path.isEmpty else {
      self.init(
        text: nil, note: "a policy cannot contain this exact path, because it ends in \"*\" or has a \"+\" segment")
      return
    }
    guard deciding?.control.isEmpty != false else {
      self.init(text: nil, note: "change the rule that decides, because a more specific one would replace its factors")
      return
    }
    let isExact = pattern == .exact(path)
    var draft = RuleDraft(path: String(decoding: path, as: UTF8.self))
    draft.capabilities = CapabilitySet(request.operation).union(request.needsSudo ? .sudo : [])
    let denies = deciding?.capabilities.contains(.deny) == true
    if let deciding, !denies {
      if isExact { draft.join(with: deciding, for: request) } else { draft.take(over: deciding, for: request) }
    }
    // A rule for the path also decides about listing it, so keep `list` and `scan` from other rules.
    for operation in [AccessOperation.list, .scan] where !isExact {
      guard set.acl.keyFilters(operation, request.path).isEmpty else {
        self.init(text: nil, note: "change the rule that decides, because a more specific one would replace its filter")
        return
      }
      let granted = set.acl.rule(for: operation, path: request.path)?.permissions.capabilities ?? []
      draft.capabilities.formUnion(granted.intersection(CapabilitySet(operation)))
    }
    guard let policy = try? Policy(name: "\0added", text: draft.text),
      set.adding(policy).allows(request)
    else {
      self.init(text: nil, note: Self.unsolvableNote(isExact: isExact, denies: denies))
      return
    }
    self.init(text: draft.text, note: Self.sideEffectNote(isExact: isExact, denies: denies, pattern))
  }

  private static func unsolvableNote(isExact: Bool, denies: Bool) -> String {
    if isExact && denies {
      return "no additional rule helps: a deny for the exact path overrides all others; remove it"
    }
    if isExact { return "no additional rule helps: rules for the same path are combined; change the rule that decides" }
    return "no additional rule was found that helps; change the rule that decides"
  }

  private static func sideEffectNote(isExact: Bool, denies: Bool, _ pattern: PolicyPath?) -> String {
    guard let pattern, !isExact else { return "" }
    let name = "\"\(pattern.policySyntax)\""
    if denies { return "with its own rule, the path is no longer subject to the deny of \(name)" }
    return "with its own rule, the path is no longer subject to \(name), so the rule includes those permissions"
  }
}

/// A rule under construction.
private struct RuleDraft {
  let path: String
  var capabilities: CapabilitySet = []
  var minWrapping: TimeSpan?
  var maxWrapping: TimeSpan?
  var parameters = ParameterRules()

  init(path: String) { self.path = path }

  /// Adds what a rule for the same path needs so that both together allow the request.
  mutating func join(with rule: Permissions, for request: AccessRequest) {
    if let minimum = rule.minWrapping, let ttl = request.wrapTTL, ttl < minimum { minWrapping = ttl }
    for member in request.parameters.members where request.operation.hasParameters {
      let name = member.name.lowercased()
      if !rule.parameters.allowed.isEmpty { allow(name, member.value, beside: rule.parameters) }
    }
  }

  /// Copies a more general rule, and extends it so that it allows the request.
  mutating func take(over rule: Permissions, for request: AccessRequest) {
    capabilities.formUnion(rule.capabilities)
    if let ttl = request.wrapTTL, ttl > .zero {
      minWrapping = rule.minWrapping.map { min($0, ttl) }
      maxWrapping = rule.maxWrapping.map { max($0, ttl) }
    }
    parameters = rule.parameters
    guard request.operation.hasParameters else { return }
    parameters.required.removeAll { request.parameters[$0] == nil }
    for member in request.parameters.members {
      let name = member.name.lowercased()
      parameters.denied["*"] = nil
      if let values = parameters.denied[name], values.isEmpty || ParameterRules.isDenied(member.value, values) {
        parameters.denied[name] = nil
      }
      if !parameters.allowed.isEmpty { allow(name, member.value, beside: rule.parameters) }
    }
  }

  private mutating func allow(_ name: String, _ value: JSONValue, beside base: ParameterRules) {
    guard let values = base.allowed[name] else {
      if base.allowed["*"] == nil { parameters.allowed[name] = [] }
      return
    }
    if values.isEmpty || ParameterRules.isAllowed(value, within: values) { return }
    // The values of the rule cannot match this one, for example because it is a number. So allow any value.
    parameters.allowed[name] = []
  }

  var text: String {
    var lines = ["  capabilities = " + HCLText.list(capabilities.sortedNames.map { .string($0) })]
    if let minWrapping { lines.append("  min_wrapping_ttl = " + HCLText.quoted(minWrapping.goDescription)) }
    if let maxWrapping { lines.append("  max_wrapping_ttl = " + HCLText.quoted(maxWrapping.goDescription)) }
    lines += Self.object("allowed_parameters", parameters.allowed)
    lines += Self.object("denied_parameters", parameters.denied)
    if !parameters.required.isEmpty {
      lines.append("  required_parameters = " + HCLText.list(parameters.required.map { .string($0) }))
    }
    return "path \(HCLText.quoted(path)) {\n" + lines.joined(separator: "\n") + "\n}\n"
  }

  private static func object(_ key: String, _ rules: StringMap<[JSONValue]>) -> [String] {
    guard !rules.isEmpty else { return [] }
    let members = rules.sorted { $0.key < $1.key }.map { "    \(HCLText.quoted($0.key)) = \(HCLText.list($0.value))" }
    return ["  \(key) = {"] + members + ["  }"]
  }
}

extension AccessOperation {
  /// Whether policies check the parameters of the operation.
  var hasParameters: Bool {
    switch self {
    case .read, .create, .update, .patch: true
    case .list, .scan, .delete, .help: false
    }
  }
}
