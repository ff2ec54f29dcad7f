internal import PluginAPI
internal import Primitives

/// The environment of a plugin: the registered variables, and those by which the host tells it how to connect.
enum PluginEnvironment {
  /// The same number for engines, auth methods and databases.
  static let protocolVersion: String = "5"

  /// The host sets these, or relies on their absence. The last two make the C library load other code, as `LD_*` do.
  private static let reserved: StringSet = [
    "VAULT_BACKEND_PLUGIN", "VAULT_DATABASE_PLUGIN", "PLUGIN_PROTOCOL_VERSIONS", "VAULT_PLUGIN_AUTOMTLS_ENABLED",
    "VAULT_VERSION", "PLUGIN_CLIENT_CERT", "PLUGIN_UNIX_SOCKET_DIR", "TMPDIR", "PLUGIN_MULTIPLEX_GRPC",
    "PLUGIN_UNIX_SOCKET_GROUP", "VAULT_PLUGIN_METADATA_MODE", "VAULT_UNWRAP_TOKEN", "GCONV_PATH", "GLIBC_TUNABLES",
  ]

  /// A restored catalog has not been through the registration, so every start calls this, too.
  static func check(_ entry: PluginEntry) throws(PluginFailure) {
    let variables = entry.environment
    guard !([entry.command] + entry.arguments + variables).contains(where: { $0.utf8.contains(0) }) else {
      throw PluginFailure("its command, an argument or a variable contains a zero byte")
    }
    for variable in variables {
      let name = String(decoding: variable.utf8.prefix { $0 != UInt8(ascii: "=") }, as: UTF8.self)
      guard !name.isEmpty, name != variable else { throw PluginFailure("each variable must have the form NAME=value") }
      guard !name.hasPrefix("LD_"), !reserved.contains(name) else {
        throw PluginFailure("the variable \(name) cannot be set for a plugin")
      }
    }
  }

  /// - Parameter certificate: the host's, in PEM.
  static func variables(of entry: PluginEntry, folder: String, certificate: String, serverVersion: String) -> [String] {
    // The SDK refuses to run without its cookie, which keeps people from starting a plugin by hand.
    let cookie =
      entry.type == .database
      ? "VAULT_DATABASE_PLUGIN=926a0820-aea2-be28-51d6-83cdf00e8edb"
      : "VAULT_BACKEND_PLUGIN=6669da05-b1c8-4f49-97d9-c8e5bed98e20"
    // A plugin cannot read /etc/passwd, and Go then needs both to tell the current user.
    let defaults = [("HOME=", folder), ("USER=", "coffer")].filter { prefix, _ in
      !entry.environment.contains { $0.hasPrefix(prefix) }
    }
    return entry.environment + defaults.map { $0.0 + $0.1 } + [
      cookie, "PLUGIN_PROTOCOL_VERSIONS=\(protocolVersion)", "VAULT_PLUGIN_AUTOMTLS_ENABLED=true",
      "VAULT_VERSION=\(serverVersion)", "PLUGIN_CLIENT_CERT=\(certificate)", "PLUGIN_UNIX_SOCKET_DIR=\(folder)",
      // Older plugins make their socket there.
      "TMPDIR=\(folder)",
    ]
  }
}
