package import EngineAPI
internal import JSONText
internal import Primitives

/// A quota that applies to a part of all requests.
package protocol ScopedRule: Record, Equatable {
  var name: String { get set }
  /// The namespace, the mount and the path below it; empty for all requests.
  var path: String { get set }
  var namespace: NamespacePath { get set }
  /// For example `secret/` or `auth/userpass/`; empty for all mounts.
  var mount: String { get set }
  /// The path below the mount. A trailing `*` matches any rest.
  var suffix: String { get set }
  /// The rule applies only to logins with this role; empty for all requests.
  var role: String { get set }
  var isInheritable: Bool { get set }
}

/// The fields of a scope for which it matters whether a request contains them.
package enum ScopeFields {
  package static let role: Field<String> = .string(
    "role",
    """
    Apply the quota only to logins with this role. For the AWS auth method, a rate limit counts only logins that \
    name the role.
    """)
  package static let inheritable: Field<Bool> = .bool(
    "inheritable",
    """
    Whether the quota also applies to child namespaces. They then share one count. Set it for a tenant who may \
    create namespaces.
    """)
}

extension SchemaBuilder where R: ScopedRule {
  /// Declares what all quotas have.
  func scope(type: String) {
    field(\.name, "name", "The name of the quota.").essential()
    field(
      \.path, "path",
      """
      The namespace, mount or path that the quota applies to. Empty means all requests. A trailing * matches any \
      suffix. The quota follows a moved mount. One on `pki/issue/ROLE` misses the equivalent \
      `pki/issuer/NAME/issue/ROLE`, so limit the mount to count both.
      """
    )
    .essential()
    field(\.role, ScopeFields.role)
    field(\.isInheritable, ScopeFields.inheritable)
    state(\.namespace, "namespace").stored(.unlessDefault)
    state(\.mount, "mount")
    state(\.suffix, "suffix")
    show("type") { _ in .string(type) }
  }
}

extension ScopedRule {
  /// Only the most specific matching rule applies, which is the one with the highest rank.
  var rank: (Int, Int) {
    if !suffix.isEmpty { return (3, suffix.utf8.count) }
    if !role.isEmpty { return (2, 0) }
    return (mount.isEmpty ? 0 : 1, namespace.description.utf8.count)
  }

  func covers(_ target: NamespacePath, mount: String, rest: String, role requestRole: () -> String) -> Bool {
    guard target == namespace else {
      return self.mount.isEmpty && (isInheritable || namespace.isRoot) && namespace.contains(target)
    }
    if self.mount.isEmpty { return true }
    guard self.mount == mount else { return false }
    if !suffix.isEmpty {
      // The names of users, roles and entities are in lower case in a request's path.
      let hasCaselessNames = MountClass(ofPath: mount) == .auth || mount == "identity/" || mount == "sys/"
      return Self.matches(rest, suffix) || (hasCaselessNames && Self.matches(rest.lowercased(), suffix.lowercased()))
    }
    return role.isEmpty || role.trimmingWhitespace().lowercased() == requestRole().trimmingWhitespace().lowercased()
  }

  private static func matches(_ rest: String, _ suffix: String) -> Bool {
    if suffix.utf8.last == UInt8(ascii: "*") { return rest.utf8.starts(with: suffix.utf8.dropLast()) }
    return withoutSlash(rest).elementsEqual(withoutSlash(suffix))
  }

  /// A folder matches with and without its slash, because lists add one.
  private static func withoutSlash(_ path: String) -> Substring.UTF8View {
    path.utf8.last == UInt8(ascii: "/") ? path.utf8.dropLast() : path.utf8[...]
  }

  func moved(to mount: String) -> Self {
    var rule = self
    rule.mount = mount
    rule.path = namespace.description + mount + suffix
    return rule
  }

  /// True if both rules apply to the same requests.
  func hasSameScope(as other: Self) -> Bool {
    name != other.name && namespace == other.namespace && mount == other.mount && suffix == other.suffix
      && role == other.role
  }
}
