internal import JSONText
internal import Primitives

/// The combined permissions of all rules for one path.
struct Permissions: Sendable {
  private(set) var capabilities: CapabilitySet
  private(set) var minWrapping: TimeSpan?
  private(set) var maxWrapping: TimeSpan?
  private(set) var parameters: ParameterRules
  /// The types of events that `subscribe` allows. They can contain `*`.
  private(set) var eventTypes: [String]
  var control: ControlGroup = ControlGroup()
  /// A name in a list has to pass all of them. So a further rule for the path never removes one.
  var keyFilters: [KeyFilter] = []
  /// The capabilities from each policy.
  private var sources: [(policy: PolicyName, capabilities: CapabilitySet)] = []

  init(
    _ capabilities: CapabilitySet, minWrapping: TimeSpan? = nil, maxWrapping: TimeSpan? = nil,
    parameters: ParameterRules = ParameterRules(), eventTypes: [String] = []
  ) {
    self.capabilities = capabilities
    self.minWrapping = minWrapping
    self.maxWrapping = maxWrapping
    self.parameters = parameters
    self.eventTypes = eventTypes
  }

  static let denied = Permissions(.deny)

  func from(policy: PolicyName) -> Permissions {
    var copy = self
    copy.sources = [(policy, capabilities)]
    for index in keyFilters.indices { copy.keyFilters[index].namespace = policy.namespace }
    for index in control.factors.indices { copy.control.factors[index].namespace = policy.namespace }
    return copy
  }

  /// Adds another rule for the same path. `deny` overrides everything else.
  mutating func join(_ other: Permissions) {
    if capabilities.contains(.deny) { return }
    if other.capabilities.contains(.deny) {
      self = other
      return
    }
    capabilities.formUnion(other.capabilities)
    minWrapping = Self.smaller(minWrapping, other.minWrapping)
    maxWrapping = Self.smaller(maxWrapping, other.maxWrapping)
    parameters.join(other.parameters)
    eventTypes += other.eventTypes
    for filter in other.keyFilters where !keyFilters.contains(filter) { keyFilters.append(filter) }
    control.join(other.control)
    for source in other.sources {
      if let at = sources.firstIndex(where: { $0.policy == source.policy }) {
        sources[at].capabilities.formUnion(source.capabilities)
      } else {
        sources.append(source)
      }
    }
  }

  private static func smaller(_ a: TimeSpan?, _ b: TimeSpan?) -> TimeSpan? {
    guard let a else { return b }
    guard let b else { return a }
    return min(a, b)
  }

  var hasLimits: Bool { minWrapping != nil || maxWrapping != nil || !parameters.isEmpty }

  /// The names of the capabilities, sorted; empty if there are none.
  var names: [String] { capabilities.isEmpty ? [] : capabilities.sortedNames }

  /// Returns a copy that accepts any value of these parameters.
  func withoutValues(of names: [String]) -> Permissions {
    var copy = self
    for name in names {
      if copy.parameters.allowed[name] != nil { copy.parameters.allowed[name] = [] }
      if copy.parameters.denied[name]?.isEmpty == false { copy.parameters.denied[name] = nil }
    }
    return copy
  }

  var policyNames: [PolicyName] { sources.map(\.policy) }

  func policies(granting capability: CapabilitySet) -> [PolicyName] {
    sources.compactMap { $0.capabilities.contains(capability) ? $0.policy : nil }
  }

  /// Why every request with the operation is denied.
  func refusal(ofCapability operation: AccessOperation) -> DenialReason? {
    let needed = CapabilitySet(operation)
    if capabilities.contains(.deny) { return .denied }
    return needed.isEmpty || !capabilities.contains(needed) ? .missingCapability(operation) : nil
  }

  /// Why the request is denied; nil if it is allowed.
  func refusal(
    _ operation: AccessOperation, _ parameters: JSONObject, _ declarations: (any ParameterDeclarations)?,
    wrapTTL: TimeSpan?
  ) -> DenialReason? {
    if let refusal = refusal(ofCapability: operation) { return refusal }
    if minWrapping != nil || maxWrapping != nil {
      // A wrapping TTL of zero means no wrapping.
      guard let ttl = wrapTTL, ttl > .zero else { return .notWrapped(minimum: minWrapping, maximum: maxWrapping) }
      if let minWrapping, ttl < minWrapping { return .wrappedTooShortly(minimum: minWrapping) }
      if let maxWrapping, ttl > maxWrapping { return .wrappedTooLong(maximum: maxWrapping) }
    }
    switch operation {
    case .read, .create, .update, .patch: return self.parameters.refusal(parameters, declarations)
    case .list, .scan, .delete, .help: return nil
    }
  }

  /// The entry in resultant-acl.
  var resultant: JSONValue {
    var out: JSONObject = ["capabilities": .strings(capabilities.resultantNames)]
    if capabilities.contains(.deny) { return .object(out) }
    if let minWrapping { out["min_wrapping_ttl"] = .int(minWrapping.seconds) }
    if let maxWrapping { out["max_wrapping_ttl"] = .int(maxWrapping.seconds) }
    func object(_ rules: StringMap<[JSONValue]>) -> JSONValue {
      .object(JSONObject(members: rules.map { JSONObject.Member(name: $0.key, value: .array($0.value)) }).sorted)
    }
    if !parameters.allowed.isEmpty { out["allowed_parameters"] = object(parameters.allowed) }
    if !parameters.denied.isEmpty { out["denied_parameters"] = object(parameters.denied) }
    if !parameters.required.isEmpty { out["required_parameters"] = .strings(parameters.required) }
    return .object(out.sorted)
  }
}
