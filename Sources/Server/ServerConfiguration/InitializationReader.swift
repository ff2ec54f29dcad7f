internal import HCL
package import Primitives

/// A stanza `initialize`.
package struct InitializationConfiguration: Sendable, Equatable {
  /// What allows one initialisation. It is outside the data folder.
  package enum Permission: Sendable, Equatable {
    case kubernetes(configMap: String)
    case file(path: String)
  }

  /// The only node that may initialise.
  package var node: String
  /// The files of `config apply`.
  package var folder: String
  package var permission: Permission
  package var variables: StringMap<String> = [:]
  /// The URLs of the other nodes.
  package var peers: [String] = []
  /// Where the node stores a new key for the static seal. Nil if it generates none.
  package var generatedKey: KeyInSecret?
  /// The paths of PGP public keys, one for each recovery share.
  package var recoveryPGPKeys: [String] = []
  package var recoveryThreshold = 0
  package var recoveryUnseals = false
}

/// Reads the stanza `initialize`.
struct InitializationReader {
  /// With its storage and seals.
  let configuration: ServerConfiguration

  func initialization(_ stanzas: [Stanza]) throws(ConfigurationError) -> InitializationConfiguration? {
    guard let stanza = stanzas.first else { return nil }
    if stanzas.count > 1 { throw stanzas[1].error("there can be only one such stanza") }
    try Self.refuseUnknownKeys(stanza, Self.keys)
    guard configuration.activeSeal != .shamir else {
      throw stanza.error("needs an automatic seal, because nobody would get the unseal keys: add a \"seal\" stanza")
    }
    guard case .raft = configuration.storage else { throw stanza.error("needs storage \"raft\"") }
    var result = InitializationConfiguration(
      node: try Self.required("node", stanza), folder: try Self.required("folder", stanza),
      permission: try Self.permission(stanza))
    result.variables = try stanza.stringMap("variables")
    for peer in try stanza.strings("peers") ?? [] {
      if let reason = TopLevel.urlError(peer) { throw stanza.error("each of \"peers\" \(reason)", at: "peers") }
      result.peers.append(peer.hasSuffix("/") ? String(peer.dropLast()) : peer)
    }
    if try stanza.bool("generate_seal_key") == true { result.generatedKey = try generatedKey(stanza, result) }
    try Self.readRecovery(stanza, into: &result)
    return result
  }

  private static func permission(
    _ parent: Stanza
  ) throws(ConfigurationError) -> InitializationConfiguration.Permission {
    let stanzas = try parent.stanzas("permission", labels: 1)
    guard let stanza = stanzas.first, stanzas.count == 1 else {
      throw parent.error("needs exactly one stanza permission \"kubernetes\" or permission \"file\"")
    }
    if stanza.labels == ["kubernetes"] {
      try refuseUnknownKeys(stanza, kubernetesKeys)
      let name = try required("config_map", stanza)
      guard KeyInSecret.isName(name) else { throw stanza.error("\"config_map\" is not a name", at: "config_map") }
      return .kubernetes(configMap: name)
    }
    guard stanza.labels == ["file"] else { throw stanza.error("unknown permission: use \"kubernetes\" or \"file\"") }
    try refuseUnknownKeys(stanza, fileKeys)
    let path = try required("path", stanza)
    guard path.hasPrefix("/"), !path.hasSuffix("/") else {
      throw stanza.error("\"path\" must be the absolute path of a file", at: "path")
    }
    return .file(path: path)
  }

  private func generatedKey(
    _ stanza: Stanza, _ initialization: InitializationConfiguration
  ) throws(ConfigurationError) -> KeyInSecret {
    let keys = configuration.seals.compactMap { seal -> KeyInSecret? in
      guard !seal.isDisabled, case .staticKey(_, let current, _, _) = seal.kind else { return nil }
      return KeyInSecret(current)
    }
    guard let key = keys.first, keys.count == 1, case .kubernetes = initialization.permission else {
      throw stanza.error(
        "\"generate_seal_key\" needs permission \"kubernetes\", and one seal \"static\" whose \"current_key\" is "
          + "kubernetes://SECRET/KEY", at: "generate_seal_key")
    }
    return key
  }

  private static func readRecovery(
    _ stanza: Stanza, into result: inout InitializationConfiguration
  ) throws(ConfigurationError) {
    result.recoveryPGPKeys = try stanza.strings("recovery_pgp_keys") ?? []
    result.recoveryUnseals = try stanza.bool("recovery_keys_unseal") ?? false
    let count = result.recoveryPGPKeys.count
    guard count > 0 else {
      for key in ["recovery_threshold", "recovery_keys_unseal"] where stanza.isSet(key) {
        throw stanza.error("\"\(key)\" needs \"recovery_pgp_keys\"", at: key)
      }
      return
    }
    let threshold = try stanza.int("recovery_threshold", in: Int64(min(count, 2))...Int64(count))
    guard let threshold = threshold ?? (count == 1 ? 1 : nil) else {
      throw stanza.error("several \"recovery_pgp_keys\" need \"recovery_threshold\"", at: "recovery_pgp_keys")
    }
    result.recoveryThreshold = Int(threshold)
  }

  static func required(_ key: String, _ stanza: Stanza) throws(ConfigurationError) -> String {
    guard let value = try stanza.string(key) else { throw stanza.error("\"\(key)\" is required") }
    return value
  }

  /// Other stanzas refuse only near misses. This one works once, so a wrong key could not be corrected afterwards.
  static func refuseUnknownKeys(_ stanza: Stanza, _ keys: StringMap<KeySupport>) throws(ConfigurationError) {
    if let key = stanza.body.keys.first(where: { keys[$0] == nil }) {
      throw stanza.error("unknown key \"\(key)\"", at: key)
    }
  }

  static let keys = keySupport(
    used: [
      "node": "The only node that initialises: its `node_id`, or its host name if it has none. Required.",
      "folder": "The files of `config apply` that the leader applies once. Required.",
      "permission": "Stanza: what allows one initialisation. Required.",
      "variables": "Values for `${var.NAME}` in the files.",
      "peers": "URLs of the other nodes. Each must say that it is empty first, as must those in `retry_join`.",
      "generate_seal_key": "Creates the Secret that the static seal names, with a new key. Default: `false`.",
      "recovery_pgp_keys": "Files with PGP public keys. The server encrypts one recovery key for each.",
      "recovery_threshold": "How many recovery keys an operation needs. Required with more than one.",
      "recovery_keys_unseal": "The recovery keys can also unseal, and so decrypt a snapshot. Default: `false`.",
    ])
  static let kubernetesKeys = keySupport(
    used: ["config_map": "A ConfigMap in the pod's namespace, which the server creates when it initialises. Required."])
  static let fileKeys = keySupport(
    used: ["path": "A file outside the data folder, which a person creates and the server deletes. Required."])
}
