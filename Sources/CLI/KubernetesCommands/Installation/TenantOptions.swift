package import CommandFramework
internal import Primitives

/// What an installation of the operator allows the authors of resources.
package struct TenantOptions: Sendable, Equatable {
  private static let identity = Flag<[String]>(
    "own-identity-namespaces",
    "Namespaces whose stores may log in without serviceAccountRef, separated by commas. Empty for none. By default, all."
  )
  private static let allow = Flag<[String]>(
    "allow-in-logins",
    "What resources may set in logins with tokens of ServiceAccounts, separated by commas: skipTLSVerify, tlsServerName, ca, names of headers."
  )
  private static let strict = Flag<Bool>(
    "strict-logins", "Refuse each CA and header in such logins that -allow-in-logins does not name.")
  private static let mount = Flag<[String]>(
    "auth-mounts", "Auth methods that may get tokens of ServiceAccounts, separated by commas. By default, all."
  ).protecting

  package static var loginFlags: [any AnyFlag] { [allow, strict, mount] }
  package static var flags: [any AnyFlag] { [identity] + loginFlags }

  /// `*` for all.
  package var identityNamespaces = ["*"]
  package var allowed: [String] = []
  package var isStrict = false
  package var mounts: [String] = []

  package init() {}

  /// For commands with `loginFlags`.
  package init(logins call: Invocation) {
    allowed = Self.parts(call[Self.allow])
    isStrict = call[Self.strict]
    mounts = Self.parts(call[Self.mount])
  }

  package init(_ call: Invocation) {
    self.init(logins: call)
    if !call[Self.identity].isEmpty { identityNamespaces = Self.parts(call[Self.identity]) }
  }

  /// The names of the flags that the command line has.
  static func givenFlags(_ call: Invocation) -> [String] {
    [identity, allow, mount].filter(call.isSet).map(\.name) + (call[strict] ? [strict.name] : [])
  }

  /// The flags that give these options.
  var arguments: [String] {
    var arguments: [String] = []
    func add(_ flag: Flag<[String]>, _ values: [String]) {
      arguments.append("-\(flag.name)=\(values.joined(separator: ","))")
    }
    if !identityNamespaces.contains("*") { add(Self.identity, identityNamespaces) }
    if !allowed.isEmpty { add(Self.allow, allowed) }
    if isStrict { arguments.append("-\(Self.strict.name)") }
    if !mounts.isEmpty { add(Self.mount, mounts) }
    return arguments
  }

  private static func parts(_ values: [String]) -> [String] {
    values.flatMap { $0.split(separator: ",") }.map { $0.trimmingWhitespace() }.filter { !$0.isEmpty }
  }
}
