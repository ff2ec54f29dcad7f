package import JSONText
package import Primitives

/// The approvals that a rule asks for.
package struct ControlGroup: Sendable, Equatable {
  /// A number of different people from some groups.
  package struct Factor: Sendable, Equatable {
    package let name: String
    package let groupNames: [String]
    package let approvals: Int
    /// The path of the namespace that has the policy, and so the groups. Empty for the root.
    package internal(set) var namespace: String = ""
    var controlled: CapabilitySet

    package var json: JSONValue {
      ["name": .string(name), "group_names": .strings(groupNames), "approvals": .int(approvals)]
    }

    package static func == (a: Factor, b: Factor) -> Bool {
      a.name == b.name && a.namespace == b.namespace && a.approvals == b.approvals && a.controlled == b.controlled
        && StringSet(a.groupNames) == StringSet(b.groupNames)
    }
  }

  /// How long a request can wait; nil for as long as the server allows.
  package internal(set) var ttl: TimeSpan?
  package internal(set) var factors: [Factor] = []

  var isEmpty: Bool { factors.isEmpty }

  /// The capabilities that need an approval.
  var controlled: CapabilitySet { factors.reduce([]) { $0.union($1.controlled) } }

  package mutating func join(_ other: ControlGroup) {
    if other.isEmpty { return }
    ttl = [ttl, other.ttl].compactMap(\.self).min()
    for factor in other.factors where !factors.contains(factor) { factors.append(factor) }
  }

  /// The factors that control one of the capabilities; nil if there are none.
  func concerning(_ capabilities: CapabilitySet) -> ControlGroup? {
    let applying = factors.filter { !$0.controlled.isDisjoint(with: capabilities) }
    return applying.isEmpty ? nil : ControlGroup(ttl: ttl, factors: applying)
  }
}
