internal import AccessPolicy
internal import EngineAPI
internal import Kernel
internal import Primitives

/// A `deny` that lacks `data/` protects nothing in KV version 2. Both the policy and the mount can be written first, so
/// whichever comes second is refused.
extension Call {
  /// A denial that the stored policy has already may stay, so that tools can repeat what is stored.
  func refuseIneffectiveDenials(in policy: Policy) throws {
    let found = try policy.ineffectiveDenials(mount: versionedMount)
    if found.isEmpty { return }
    let stored = try (try? namespace.policies.policy(policy.name))?.ineffectiveDenials(mount: versionedMount) ?? []
    let known = StringSet(stored.map(\.rule.path))
    if let denial = found.first(where: { !known.contains($0.rule.path) }) { throw EngineError.invalid(denial.warning) }
  }

  /// Call it before this path of the request's namespace gets an engine of KV version 2.
  func refuseIneffectiveDenials(below mountPath: String) throws {
    let own = try namespace
    for namespace in own.lineage {
      let mount = (own.path.relative(to: namespace.path)?.description ?? "") + mountPath
      for name in try namespace.policies.names() {
        guard let denial = (try? namespace.policies.policy(name))?.ineffectiveDenials(mount: { _ in mount }).first
        else { continue }
        // A tenant may not read the policies above.
        throw EngineError.invalid(
          namespace === own
            ? "correct the policy \"\(name)\" first: \(denial.warning)"
            : "a policy of a namespace above has a deny without data/, which would protect nothing at this path"
        )
      }
    }
  }

  private func versionedMount(of rule: RuleOutline) throws -> String? {
    let own = try namespace
    let (target, rest) = try active.state.namespaces.resolve(rule.path, below: own)
    guard let mount = target.mounts.resolve(rest)?.mount, mount.isVersionedKV else { return nil }
    return (target.path.relative(to: own.path)?.description ?? "") + mount.entry.requestPath
  }
}
