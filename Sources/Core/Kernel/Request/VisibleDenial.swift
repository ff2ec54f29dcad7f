package import AccessPolicy
package import EngineAPI
internal import Identity
internal import Primitives

/// A denial in the namespace of a question, or below it. It tells about the namespace of its request and that of its
/// token, so the caller must be allowed to ask in both.
package struct VisibleDenial {
  package let denial: Denial
  /// The question in the namespace of the denied request.
  package let call: Call
  package let tokenNamespace: Namespace

  package var person: String { tokenNamespace.identity.personName(of: denial.entityID) }

  fileprivate init?(_ denial: Denial, _ question: Call) throws {
    guard try question.active.state.namespaces.isWithin(denial.namespaceID, question.namespace.id),
      let call = try question.repeated(in: denial.namespaceID),
      let home = try question.repeated(in: denial.tokenNamespaceID)?.namespace
    else { return nil }
    self.denial = denial
    self.call = call
    tokenNamespace = home
  }

  package var havePoliciesChanged: Bool {
    get throws {
      try denial.login == nil
        && denial.policyGeneration != call.namespace.policyGeneration(from: denial.tokenNamespaceID)
    }
  }

  /// The recorded policies with their present rules.
  package func policySet() throws -> PolicySet {
    let limiting = denial.hasNamedPolicies ? tokenNamespace.identity.policies(of: denial.entityID) : []
    let levels = try tokenNamespace.levels(
      StringSet(denial.policies + limiting).sorted().filter { $0 != Policy.rootName },
      subject: tokenNamespace.templateSubject(denial.entityID), downTo: call.namespace)
    return PolicySet(
      denial.hasNamedPolicies ? levels.granting(only: StringSet(denial.policies)) : levels,
      target: try call.namespace.path.description)
  }
}

extension Call {
  /// The most recent one first.
  package func denials() throws -> [VisibleDenial] {
    try active.state.denials.all.compactMap { try VisibleDenial($0, self) }
  }

  package func denial(_ requestID: String) throws -> VisibleDenial? {
    try active.state.denials.denial(requestID).flatMap { try VisibleDenial($0, self) }
  }
}

extension Namespace {
  /// Changes with each policy from `top` down to this namespace.
  func policyGeneration(from top: NamespaceID) -> UInt64 { chain(from: top).map(\.policies.generation).max() ?? 0 }
}
