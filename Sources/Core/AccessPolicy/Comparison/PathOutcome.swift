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
  /// What requests to one path would get. A path that ends with a slash is one of a list.
  package func outcome(at path: String, _ meaning: AccessDifference.Meaning) -> PathOutcome {
    let asked = AccessOperation(askedAt: path)
    let request = meaning(asked, path, self)
    let ofRules = outcome(ofRulesFor: request)
    var names = ofRules.capabilities
    for operation in AccessOperation.allCases where operation != .help && operation.listsNames == asked.listsNames {
      switch verdict(onAny: operation == asked ? request : meaning(operation, path, self)) {
      // No rule can give or take what every token has.
      case .open, .allowed(by: []):
        return PathOutcome(capabilities: [asked.rawValue], isDenied: false, control: ControlGroup(), limits: [])
      case .denied: names = names.subtracting([operation.rawValue])
      case .allowed, .needsApproval, .routeDecides: break
      }
    }
    return PathOutcome(
      capabilities: names, isDenied: ofRules.isDenied, control: ofRules.control, limits: ofRules.limits)
  }

  /// What the rules say, whatever the route requires.
  func outcome(ofRulesFor request: AccessRequest) -> PathOutcome {
    let rules = decidingRules(for: request)
    var control = ControlGroup()
    for rule in rules { control.join(rule.permissions.control) }
    let names = capabilities(request.path, meaning: request.meaning).filter {
      request.operation == .list ? ["list", "scan"].contains($0) : $0 != "deny"
    }
    return PathOutcome(
      capabilities: StringSet(names), isDenied: rules.contains(where: \.denies), control: control,
      limits: rules.compactMap(\.permissions.limits))
  }
}

extension AccessOperation {
  init(askedAt path: String) { self = path.hasSuffix("/") ? .list : .read }
}
