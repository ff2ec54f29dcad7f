internal import Client
package import Primitives

/// Groups of flags that many commands share.
package struct SharedFlags: OptionSet, Sendable {
  package let rawValue: Int
  package init(rawValue: Int) { self.rawValue = rawValue }

  /// Connection settings, and settings for each request.
  package static let client = SharedFlags(rawValue: 1)
  package static let format = SharedFlags(rawValue: 2)
  package static let field = SharedFlags(rawValue: 4)
  package static let detailed = SharedFlags(rawValue: 8)
  package static let output: SharedFlags = [.format, .field]
  package static let all: SharedFlags = [.client, .format, .field, .detailed]

  var flags: [any AnyFlag] {
    var flags: [any AnyFlag] = []
    if contains(.client) { flags += ClientFlags.all }
    if contains(.field) { flags.append(OutputFlags.field) }
    if contains(.format) { flags.append(OutputFlags.format) }
    if contains(.detailed) { flags.append(OutputFlags.detailed) }
    return flags
  }
}

extension Flag<String> {
  /// Completion needs it, too: it changes which names follow.
  package static var kvMount: Flag {
    Flag("mount", "Mount path of the engine. The argument is then the path below the mount.")
  }
}

enum OutputFlags {
  static var field: Flag<String> {
    Flag<String>("field", "Print only the field with this name, without a newline when the output is not a terminal.")
      .protecting
  }
  static var format: Flag<String> {
    Flag(
      "format", default: "table", variable: "VAULT_FORMAT",
      "Print as \"table\", \"json\", \"yaml\", \"pretty\" or \"raw\" (read only).")
  }
  static var detailed: Flag<Bool> { Flag("detailed", variable: "VAULT_DETAILED", "Show more columns.") }
}

package enum ClientFlags {
  package static var address: Flag<String> {
    Flag(
      "address", variable: "VAULT_ADDR",
      "Address of the server. Default: \(ClientConfiguration.defaultAddress).")
  }
  package static var agentAddress: Flag<String> {
    Flag("agent-address", variable: "VAULT_AGENT_ADDR", "Address of an agent that forwards requests to the server.")
  }
  package static var authorityFile: Flag<String> {
    Flag("ca-cert", variable: "VAULT_CACERT", "PEM file with trusted CA certificates.")
  }
  package static var authorityFolder: Flag<String> {
    Flag("ca-path", variable: "VAULT_CAPATH", "Folder of PEM files with trusted CA certificates.")
  }
  package static var certificateFile: Flag<String> {
    Flag("client-cert", variable: "VAULT_CLIENT_CERT", "PEM file with the client certificate.")
  }
  package static var keyFile: Flag<String> {
    Flag("client-key", variable: "VAULT_CLIENT_KEY", "PEM file with the private key of -client-cert.")
  }
  package static var serverName: Flag<String> {
    Flag("tls-server-name", variable: "VAULT_TLS_SERVER_NAME", "Expected name in the server's certificate.")
  }
  package static var skipVerify: Flag<Bool> {
    Flag(
      "tls-skip-verify", variable: "VAULT_SKIP_VERIFY",
      "Do not verify the server's certificate. Never use this in production.")
  }
  static var disableRedirects: Flag<Bool> {
    Flag("disable-redirects", variable: "VAULT_DISABLE_REDIRECTS", "Do not follow redirects.")
  }
  package static var namespace: Flag<String> {
    Flag("namespace", aliases: ["ns"], variable: "VAULT_NAMESPACE", "Namespace of the request.")
  }
  package static var wrapTTL: Flag<TimeSpan> {
    Flag<TimeSpan>("wrap-ttl", variable: "VAULT_WRAP_TTL", "Wrap the response in a single-use token with this TTL.")
      .protecting
  }
  package static var multiFactor: Flag<[String]> {
    Flag("mfa", variable: "VAULT_MFA", "Second factor of a login, as METHOD[:PASSCODE]. Repeatable.")
  }
  package static var header: Flag<KeyValueFlag> { Flag("header", "Header to send with requests. Repeatable.") }
  static var policyOverride: Flag<Bool> { Flag("policy-override", "Override soft-mandatory policies.") }
  package static var unlockKey: Flag<String> { Flag("unlock-key", "Key that unlocks the API of a locked namespace.") }
  static var outputCurl: Flag<Bool> {
    Flag("output-curl-string", "Print the request as a command for curl instead of sending it.")
  }
  static var outputPolicy: Flag<Bool> {
    Flag("output-policy", "Print the policy that allows the request instead of sending it.")
  }
  package static var nonInteractive: Flag<Bool> { Flag("non-interactive", "Never prompt for input.") }
  static var all: [any AnyFlag] {
    [
      address, agentAddress, authorityFile, authorityFolder, certificateFile, keyFile, serverName, skipVerify,
      disableRedirects, namespace, wrapTTL, multiFactor, header, policyOverride, unlockKey, outputCurl, outputPolicy,
      nonInteractive,
    ]
  }
}
