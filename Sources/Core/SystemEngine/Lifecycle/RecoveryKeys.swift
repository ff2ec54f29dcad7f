internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import SecretMemory

private enum Fields {
  static let shares = Field.int("secret_shares", "The number of shares of the recovery key.")
  static let threshold = Field.int("secret_threshold", "The number of shares that are necessary for an operation.")
  static let pgpKeys = Field.strings("pgp_keys", "PGP public keys in base64 that encrypt the shares, one for each.")
}

extension SystemEngine {
  static let recoveryKeyRoutes: [Route<SystemEngine>] = [
    Route(
      "recovery-keys", traits: [.sudo],
      fields: [Fields.shares.description, Fields.threshold.description, Fields.pgpKeys.description],
      summary: "Create the recovery keys of a node that has none",
      help: """
        It raises the `recovery-keys/create` event. Until recovery keys exist, `coffer status`, `coffer doctor` \
        and the web UI warn.
        """, [.update: { try createRecoveryKeys($1) }])
  ]

  private static func createRecoveryKeys(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    let configuration = ShareConfiguration(
      shares: Int(clamping: try call[Fields.shares] ?? 0), threshold: Int(clamping: try call[Fields.threshold] ?? 0))
    let shares = try session.node.recoveryKeys.create(
      state, shares: configuration, pgpKeys: try call[Fields.pgpKeys] ?? [])
    return Reply.data([
      "keys": .strings(shares.map { $0.withBytes { Hex.encode($0) } }),
      "keys_base64": .strings(shares.map { $0.withBytes { Base64.encode($0) } }),
    ]).reporting(ChangeEvent("recovery-keys/create", path: "recovery-keys"))
  }
}
