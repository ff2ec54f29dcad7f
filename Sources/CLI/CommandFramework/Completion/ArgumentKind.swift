internal import Primitives

/// What an argument of a command is, for completion.
package enum ArgumentKind: Sendable, Equatable {
  /// A key of a KV engine, as `kv get` takes it.
  case secret
  /// Any path of the API.
  case path
  case secretsMount
  case authMount
  case authMethodType
  case secretsEngineType
  case policy
  case auditDevice
  case file
  /// `key=@FILE` or `@FILE`.
  case data
  case word([String])

  static func ofFlag(_ name: String) -> ArgumentKind? {
    switch name {
    case "format": .word(["json", "pretty", "table", "yaml"])
    case "mount": .secretsMount
    case "policy": .policy
    case "method": .word(LoginMethod.allCases.map(\.rawValue))
    case "ca-cert", "ca-path", "client-cert", "client-key", "config", "key-file", "audit": .file
    default: nil
    }
  }
}
