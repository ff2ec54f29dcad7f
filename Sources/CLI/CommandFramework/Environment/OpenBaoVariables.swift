package import Primitives

/// The `BAO_*` variables of OpenBao's programs.
///
/// All other code reads only `VAULT_*`. Called as `bao`, the program first gives each `VAULT_X` the value of `BAO_X`.
/// Under other names it does not, because one shell may have the variables of two servers.
package struct OpenBaoVariables {
  /// Whether the program was called as `bao`.
  package let areRead: Bool
  /// The variables as the process got them.
  private let given: StringMap<String>

  private static let prefix = "BAO_"
  private static let vaultPrefix = "VAULT_"
  /// What leads a client to a server, and identifies it there.
  private static let connection = [
    "ADDR", "AGENT_ADDR", "PROXY_ADDR", "HTTP_PROXY", "CACERT", "CACERT_BYTES", "TLS_SERVER_NAME", "NAMESPACE", "TOKEN",
  ]

  package init(programName: String = "", given: StringMap<String> = [:]) {
    areRead = programName == "bao"
    self.given = given
  }

  /// The beginnings of the names that the program reads.
  package var prefixes: [String] { areRead ? [Self.vaultPrefix, Self.prefix] : [Self.vaultPrefix] }

  /// For a person who sets `BAO_ADDR` and would reach the default address instead.
  package var note: String? {
    guard !areRead, given["BAO_ADDR"]?.isEmpty == false, given["VAULT_ADDR"]?.isEmpty != false else { return nil }
    return "Note: BAO_ADDR and the other BAO_* variables count only if this program is called as \"bao\". "
      + "Use a link with that name, or set VAULT_ADDR."
  }

  /// The variable that a person must set to change `vaultName`.
  package func name(for vaultName: String) -> String {
    let own = Self.prefix + vaultName.dropFirst(Self.vaultPrefix.utf8.count)
    return areRead && vaultName.hasPrefix(Self.vaultPrefix) && given[own] != nil ? own : vaultName
  }

  /// The variables that commands read. As in OpenBao, an empty `BAO_X` hides `VAULT_X`, too.
  var resolved: StringMap<String> {
    var variables = given
    for (name, value) in overrides { variables[name] = value.isEmpty ? nil : value }
    return variables
  }

  /// Takes back what `resolved` has changed, because a child may be a client of the other product.
  func inherited(from variables: StringMap<String>) -> StringMap<String> {
    var variables = variables
    for (name, _) in overrides { variables[name] = given[name] }
    return variables
  }

  /// The variables for a child, from those that a command has made for it.
  ///
  /// A command that gives its child another server or token sets only `VAULT_*`. The child's `bao` would prefer the
  /// inherited `BAO_*`, and so work on the caller's own server. They get the same changes, whatever this program's name.
  func forChild(_ variables: StringMap<String>) -> StringMap<String> {
    let own = EnvironmentVariables.trimmed(resolved)
    if ["VAULT_ADDR", "VAULT_TOKEN"].allSatisfy({ variables[$0] == own[$0] }) { return inherited(from: variables) }
    var variables = variables
    for name in Self.connection where variables[Self.prefix + name] != nil {
      variables[Self.prefix + name] = variables[Self.vaultPrefix + name]
    }
    return variables
  }

  /// The `VAULT_*` names that have a `BAO_*` variable, with its value.
  private var overrides: [(name: String, value: String)] {
    guard areRead else { return [] }
    var found: [(name: String, value: String)] = []
    for (name, value) in given where name.hasPrefix(Self.prefix) {
      found.append((Self.vaultPrefix + name.dropFirst(Self.prefix.utf8.count), value))
    }
    return found
  }
}
