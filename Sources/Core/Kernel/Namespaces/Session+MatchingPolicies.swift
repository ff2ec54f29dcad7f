internal import AccessPolicy
package import EngineAPI
internal import Primitives
internal import Tokens

extension Session {
  /// Servers with many namespaces often have as many policies, and each creation looks at them.
  private static let policySearchTime: TimeSpan = .milliseconds(200)
  private static let maximumNamedPolicies: Int = 20

  /// Warns of older policies that grant something in a new namespace. It names them only to callers who may read them,
  /// and says nothing about namespaces above the caller's own.
  package func warningsOfPolicies(matching path: NamespacePath) throws -> [String] {
    guard let namespace, let token else { return [] }
    let deadline = Deadline(after: Self.policySearchTime)
    var named: [String] = []
    var unnamed = 0
    var isComplete = true
    for owner in namespace.chain(from: token.namespaceID).reversed() {
      guard let relative = path.relative(to: owner.path) else { continue }
      let caller = moved(to: owner)
      for name in try owner.policies.names() {
        isComplete = !deadline.hasPassed
        guard isComplete else { break }
        guard let policy = try owner.policies.policy(name),
          CompiledACL([policy], subject: nil).hasAnyAccess(under: relative.description)
        else { continue }
        let mayRead = try caller.wouldAllow(.read, path: "sys/policies/acl/" + name)
        if mayRead, named.count < Self.maximumNamedPolicies {
          named.append(
            "\"\(name)\"" + (owner === namespace ? "" : " of \(owner.id.isRoot ? "the root" : "\(owner.path)")"))
        } else {
          unnamed += 1
        }
      }
    }
    if unnamed > 0 { named.append("\(unnamed) not named here") }
    var warnings: [String] = []
    if !named.isEmpty {
      warnings.append("Existing policies already grant access in \(path): " + named.joined(separator: ", "))
    }
    if !isComplete { warnings.append("There are too many policies to check whether any of them covers \(path).") }
    return warnings
  }
}
