internal import JSONText
package import Primitives

/// What the rules of a token say about one path.
package struct PathOutcome: Sendable {
  /// Including those that need an approval.
  package let capabilities: StringSet
  package let isDenied: Bool
  let control: ControlGroup
  /// The rules on parameters and wrapping, and the filters of lists.
  let limits: [Permissions.Limits]

  /// The capabilities that need an approval.
  package var controlled: StringSet { StringSet(capabilities.filter { !factors(of: $0).isEmpty }) }
  package var isLimited: Bool { !limits.isEmpty }

  /// Who has to approve the use of a capability. Each factor is reduced to what decides that.
  func factors(of capability: String) -> Set<[ByteKey]> {
    let factors = CapabilitySet.named(capability).flatMap(control.concerning)?.factors ?? []
    return Set(factors.map { ([$0.namespace, String($0.approvals)] + $0.groupNames.sorted()).map(ByteKey.init) })
  }
}

extension Permissions {
  struct Limits: Sendable, Equatable {
    let parameters: [JSONValue?]
    let filters: [KeyFilter]
  }

  /// Nil if the rule has none.
  var limits: Limits? {
    guard hasLimits || !keyFilters.isEmpty else { return nil }
    let names = [
      "min_wrapping_ttl", "max_wrapping_ttl", "allowed_parameters", "denied_parameters", "required_parameters",
    ]
    let all = resultant
    return Limits(parameters: names.map { all[$0] }, filters: keyFilters)
  }

  func decidesLike(_ other: Permissions) -> Bool {
    capabilities == other.capabilities && control == other.control && limits == other.limits
  }
}

extension CompiledACL {
  /// Asks the same rules as `decide`. A path that ends with a slash is one of a list.
  package func outcome(at path: String, meaning: RequestMeaning) -> PathOutcome {
    let operation = AccessOperation(askedAt: path)
    let own = rule(for: operation, path: path, spelledAs: meaning)
    let rules = own.map { [$0] + limitingRules(beside: $0, for: operation, path: path, meaning) } ?? []
    var control = ControlGroup()
    for rule in rules { control.join(rule.permissions.control) }
    let names = capabilities(path, meaning: meaning).filter {
      operation == .list ? ["list", "scan"].contains($0) : $0 != "deny"
    }
    return PathOutcome(
      capabilities: StringSet(names), isDenied: rules.contains(where: \.denies), control: control,
      limits: rules.compactMap(\.permissions.limits))
  }
}

extension AccessOperation {
  init(askedAt path: String) { self = path.hasSuffix("/") ? .list : .read }
}
