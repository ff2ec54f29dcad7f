internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import SecretMemory

private enum Fields {
  static let shares = Field.int("secret_shares", "The number of shares of the unseal key.")
  static let threshold = Field.int("secret_threshold", "The number of shares that are necessary to unseal.")
  static let stored = Field.int("stored_shares", "Ignored. Accepted for compatibility.", deprecated: true)
  static let pgpKeys = Field.strings("pgp_keys", "PGP public keys in base64 that encrypt the shares, one for each.")
  static let rootPGPKey = Field.string("root_token_pgp_key", "A PGP public key in base64 that encrypts the root token.")
  static let recoveryShares = Field.int("recovery_shares", "The number of shares of the recovery key.")
  static let recoveryThreshold = Field.int(
    "recovery_threshold", "The number of recovery shares that are necessary for an operation.")
  static let recoveryUnseal = Field.bool(
    "recovery_keys_unseal",
    "Whether the recovery keys can also unseal the node if all its seals are lost. Then enough of them can also decrypt "
      + "a stolen snapshot.")
  static let recoveryPGPKeys = Field.strings(
    "recovery_pgp_keys", "PGP public keys in base64 that encrypt the recovery shares, one for each.")
}

extension SystemEngine {
  static let initializationRoutes: [Route<SystemEngine>] = [
    Route(
      "init", traits: [.unauthenticated, .beforeUnseal, .aboutNode, .unaudited, .errorsWithoutMessage],
      fields: [
        Fields.shares.description, Fields.threshold.description, Fields.stored.description, Fields.pgpKeys.description,
        Fields.rootPGPKey.description, Fields.recoveryShares.description, Fields.recoveryThreshold.description,
        Fields.recoveryPGPKeys.description, Fields.recoveryUnseal.description,
      ], summary: "Initialize the node, or read whether it is initialized",
      [.read: { try isInitialized($1) }, .update: { try initialize($1) }])
  ]

  private static func isInitialized(_ call: Call) throws -> Reply {
    Reply(.plain(JSONText(["initialized": .bool(try call.session.node.isInitialized)] as JSONObject)))
  }

  private static func initialize(_ call: Call) throws -> Reply {
    let node = try call.session.node
    func count(_ field: Field<Int64>) throws -> Int { Int(clamping: try call[field] ?? 0) }
    var request = InitializationRequest(
      unseal: ShareConfiguration(shares: try count(Fields.shares), threshold: try count(Fields.threshold)),
      recovery: ShareConfiguration(
        shares: try count(Fields.recoveryShares), threshold: try count(Fields.recoveryThreshold)))
    request.recoveryUnseals = try call[Fields.recoveryUnseal] ?? false
    request.pgpKeys = try call[Fields.pgpKeys] ?? []
    request.recoveryPGPKeys = try call[Fields.recoveryPGPKeys] ?? []
    if let key = try call[Fields.rootPGPKey], !key.isEmpty { request.rootTokenPGPKey = key }
    let result = try node.initializer.initialize(request)
    var body: JSONObject = [
      "keys": .strings(result.unsealShares.map { $0.withBytes { Hex.encode($0) } }),
      "keys_base64": .strings(result.unsealShares.map { $0.withBytes { Base64.encode($0) } }),
    ]
    if !result.recoveryShares.isEmpty {
      body["recovery_keys"] = .strings(result.recoveryShares.map { $0.withBytes { Hex.encode($0) } })
      body["recovery_keys_base64"] = .strings(result.recoveryShares.map { $0.withBytes { Base64.encode($0) } })
    }
    body["root_token"] = .string(result.rootToken)
    if node.composition.seals.isAutomatic {
      // The response contains the only copy of the shares and the token. So it must succeed even if the seal is not
      // available now.
      do { try node.unsealer.unsealAutomatically() } catch {
        node.log.warn("the node is initialized but still sealed, because automatic unsealing failed")
      }
    }
    return Reply(.plain(JSONText(body)))
  }
}
