internal import EngineAPI
internal import Primitives

extension TokenRole {
  /// The policies of a token if the role has policy lists.
  /// - Parameter requested: the policies in the request. If empty, the role's policies apply, or else the parent's.
  func policies(
    requested: [String], withoutDefault: Bool, parent: [String]
  ) throws(EngineError) -> [String] {
    let addsDefault = !withoutDefault && !disallows("default")
    var policies = requested.isEmpty ? [] : PolicyNames.normalized(requested, addingDefault: addsDefault)
    if !hasAllowedPolicies {
      if policies.isEmpty { policies = PolicyNames.normalized(parent, addingDefault: addsDefault) }
    } else {
      let allowed = PolicyNames.normalized(allowedPolicies, addingDefault: addsDefault)
      if policies.isEmpty { policies = allowed }
      let isSubset = policies.allSatisfy { name in
        allowed.contains(name) || allowedPoliciesGlob.contains { Glob.matches($0, name) }
      }
      if !isSubset {
        throw .invalid(
          "token policies (\(Self.quoted(policies))) must be subset of the role's allowed policies "
            + "(\(Self.quoted(allowed))) or glob policies (\(Self.quoted(allowedPoliciesGlob)))")
      }
    }
    for name in policies where disallows(name) {
      throw .invalid("token policy \"\(name)\" is disallowed by this role")
    }
    return policies
  }

  func disallows(_ name: String) -> Bool {
    disallowedPolicies.contains(name) || disallowedPoliciesGlob.contains { Glob.matches($0, name) }
  }

  var disallowsMoreThanDefault: Bool { (disallowedPolicies + disallowedPoliciesGlob).contains { $0 != "default" } }

  /// The policies that a token can get from the role although its parent lacks them.
  /// - Parameter names: the candidates besides those that the role names.
  package func grantablePolicies(among names: [String]) -> [String] {
    guard hasAllowedPolicies else { return [] }
    return (allowedPolicies + names).filter { name in
      (name == "default" ? !noDefaultPolicy : tokenPolicies.isEmpty || tokenPolicies.contains(name))
        && (try? policies(requested: [name], withoutDefault: noDefaultPolicy, parent: [])) != nil
    }
  }

  private static func quoted(_ names: [String]) -> String {
    "[" + names.map { "\"\($0)\"" }.joined(separator: " ") + "]"
  }
}
