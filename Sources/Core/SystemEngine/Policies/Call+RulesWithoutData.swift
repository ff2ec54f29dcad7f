internal import AccessPolicy
internal import EngineAPI
internal import Kernel
internal import Primitives
internal import Tokens

extension Call {
  /// Proxies refuse a response whose headers have more than 4 KiB.
  private static let maxWarningBytes: Int = 2000

  /// The rules of a policy of this namespace that lack `data/`, in the mounts that the caller may see.
  func rulesWithoutData(in policy: Policy) throws -> [RuleWithoutData] {
    try policy.rulesWithoutData { rule in
      let destination = try destination(of: rule.path)
      guard let (mount, _) = try destination.call.namespace.mounts.resolve(destination.path), mount.isVersionedKV,
        try destination.call.maySee(mount)
      else { return nil }
      return destination.prefix + mount.entry.requestPath
    }
  }

  /// For the response to a write of the policy. None unless the client has asked for hints.
  func hints(about policy: Policy) -> [String] {
    guard headers["x-coffer-hints"] != nil, let rules = try? rulesWithoutData(in: policy) else { return [] }
    var size = 0
    // Nobody notices a deny without effect, so those come first.
    let warnings = (rules.filter(\.rule.denies) + rules.filter { !$0.rule.denies }).map(\.warning).prefix { warning in
      size += Reply.warningHeader.utf8.count + warning.utf8.count
      return size <= Self.maxWarningBytes
    }
    let rest = rules.count - warnings.count
    return warnings + (rest == 0 ? [] : ["further rules lack data/ (\(rest)). \"policy check\" lists them."])
  }

  /// Whether the caller may know that a secrets engine of this namespace exists.
  func maySee(_ mount: Mount) throws -> Bool {
    guard let token = try session.token else { return false }
    if try SystemEngine.visibility(of: mount, token, self) != .hidden { return true }
    return try active.state.acl(for: token, in: namespace)
      .decide(.read, path: "sys/mounts", parameters: [:], wrapTTL: nil).isAllowed
  }
}
