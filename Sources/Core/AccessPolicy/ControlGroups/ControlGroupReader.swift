internal import HCL
internal import Primitives

extension ControlGroup {
  /// Each pending request stores them.
  private static let maximumFactors: Int = 16
  private static let maximumGroups: Int = 64
  private static var wrongCount: HCLError { HCLError(message: "there must be 1 to \(maximumFactors) factors") }

  /// Reads the `control_group` of a rule. The result is empty if the rule has none.
  /// - Parameter granted: the capabilities of the rule.
  init(of rule: HCLBody, granting granted: CapabilitySet) throws(HCLError) {
    self.init()
    for block in try rule.blocks("control_group", labels: 0) {
      try Self.checkKeys(block.body, ["ttl", "controlled_capabilities", "factor"])
      let wait = try block.body.duration("ttl") ?? .zero
      if wait < .zero { throw HCLError(message: "ttl cannot be negative") }
      let shared = try Self.capabilities(in: block.body, among: granted)
      var group = ControlGroup(ttl: wait == .zero ? nil : wait)
      for factor in try block.body.blocks("factor") {
        group.factors.append(try Self.factor(factor, sharing: shared, among: granted))
      }
      guard !group.isEmpty, factors.count + group.factors.count <= Self.maximumFactors else { throw Self.wrongCount }
      join(group)
    }
    // An empty list has no block.
    if isEmpty, try rule.value("control_group") != nil { throw Self.wrongCount }
  }

  private static func factor(
    _ block: HCLBlock, sharing shared: CapabilitySet, among granted: CapabilitySet
  ) throws(HCLError) -> Factor {
    try checkKeys(block.body, ["controlled_capabilities", "identity"])
    let identities = try block.body.blocks("identity", labels: 0)
    guard block.labels.count == 1, identities.count == 1, let name = block.labels.first,
      let identity = identities.first?.body
    else { throw HCLError(message: "a factor needs one name and one identity block") }
    try checkKeys(identity, ["group_names", "approvals"])
    let groups = try identity.strings("group_names") ?? []
    guard (1...maximumGroups).contains(groups.count), !groups.contains(where: \.isEmpty) else {
      throw HCLError(message: "group_names must have 1 to \(maximumGroups) names")
    }
    guard let approvals = try identity.int("approvals"), approvals >= 1 else {
      throw HCLError(message: "approvals must be at least 1")
    }
    var controlled = shared.union(try capabilities(in: block.body, among: granted))
    // Everything includes what other rules for the path grant.
    if controlled.isEmpty { controlled = .everything }
    // A scan shows all that a list does.
    if controlled.contains(.list) { controlled.insert(.scan) }
    return Factor(name: name, groupNames: groups, approvals: Int(approvals), controlled: controlled)
  }

  private static func capabilities(in body: HCLBody, among granted: CapabilitySet) throws(HCLError) -> CapabilitySet {
    var capabilities: CapabilitySet = []
    for name in try body.strings("controlled_capabilities") ?? [] {
      guard let capability = CapabilitySet.named(name), granted.contains(capability) else {
        throw HCLError(message: "the controlled capability \"\(name)\" is not among the capabilities of the rule")
      }
      capabilities.insert(capability)
    }
    return capabilities
  }

  private static func checkKeys(_ body: HCLBody, _ known: StringSet) throws(HCLError) {
    guard let (key, line) = body.unknownKeys(known: known).first else { return }
    throw HCLError(message: "invalid key \"\(key)\" on line \(line)")
  }
}

extension CapabilitySet {
  static let everything: CapabilitySet = CapabilitySet(names.map(\.capability)).subtracting(.deny)
}
