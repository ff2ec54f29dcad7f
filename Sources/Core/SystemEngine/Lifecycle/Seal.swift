internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
package import SecretMemory
internal import ServerProblems

private enum Fields {
  static let key = Field.string("key", "A share of the unseal key, in hexadecimal or base64.", secret: true)
  static let reset = Field.bool("reset", "Discard the submitted shares.")
  static let migrate = Field.bool("migrate", "Use the share to migrate to another seal.")
}

extension SystemEngine {
  static let sealRoutes: [Route<SystemEngine>] = [
    Route(
      "seal-status",
      traits: [.probe, .unauthenticated, .beforeUnseal, .aboutNode, .unaudited, .errorsWithoutMessage, .nonBlocking],
      summary: "Whether the node is sealed, and the progress of unsealing", [.read: { try sealStatus($1.session) }]),
    Route(
      "unseal",
      traits: [.unauthenticated, .beforeUnseal, .aboutNode, .unaudited, .errorsWithoutMessage, .returnsNodeState],
      fields: [Fields.key.description, Fields.reset.description, Fields.migrate.description],
      summary: "Submit one share of the unseal key", [.update: { try unseal($1) }]),
    Route(
      "seal", traits: [.sudo, .alwaysAdmitted, .errorsWithoutMessage], summary: "Seal the node",
      help: "It refuses new requests at once, and waits up to 10 seconds for running ones.", [.update: { try seal($1) }]
    ),
    // On a sealed node, the request succeeds without a token, because the node cannot check tokens.
    Route(
      "seal", traits: [.unauthenticated, .beforeUnseal, .aboutNode, .errorsWithoutMessage, .returnsNodeState],
      summary: "Seal the node",
      [.update: { try sealWithoutLeading($1) }]),
  ]

  private static func sealWithoutLeading(_ call: Call) throws -> Reply {
    guard try call.session.node.standby == nil else {
      throw EngineError(status: 500, messages: ["vault cannot seal when in standby mode; please restart instead"])
    }
    return .none
  }

  private static func seal(_ call: Call) throws -> Reply {
    try call.session.node.lifecycle.seal(leaving: 1)
    return .none
  }

  private static func unseal(_ call: Call) throws -> Reply {
    let session = try call.session
    if try call[Fields.reset] == true {
      try session.node.unsealer.reset()
      return try sealStatus(session)
    }
    guard let text = try call[Fields.key], !text.isEmpty else {
      throw EngineError.invalid("'key' must be specified in request body as JSON, or 'reset' set to true")
    }
    guard let key = KeyShare.read(text) else {
      throw EngineError.invalid("'key' must be a valid hex or base64 string")
    }
    try session.node.unsealer.unseal(share: key, migrates: try call[Fields.migrate] ?? false)
    return try sealStatus(session)
  }

  private static func sealStatus(_ session: Session) throws -> Reply {
    let status = try session.node.sealStatus()
    let settings = session.node.settings
    var body: JSONObject = [
      "type": .string(status.type), "initialized": .bool(status.isInitialized), "sealed": .bool(status.isSealed),
      "t": .int(status.shares.threshold), "n": .int(status.shares.shares), "progress": .int(status.progress),
      "nonce": .string(status.nonce), "version": .string(settings.version),
      "build_date": .string(settings.buildDate), "migration": .bool(status.isMigrating),
    ]
    if let cluster = status.cluster {
      body["cluster_name"] = .string(cluster.name)
      body["cluster_id"] = .string(cluster.id)
    }
    body["recovery_seal"] = .bool(status.usesRecoveryKey)
    body["storage_type"] = .string(settings.storageType)
    if status.awaitsMigration { body["awaits_takeover"] = true }
    if settings.initializesItself { body["initializes_itself"] = true }
    if let time = status.keysVerified { body["keys_verified"] = .string(time.rfc3339) }
    if let time = status.lastSnapshot { body["last_snapshot"] = .string(time.rfc3339) }
    if status.usesRecoveryKey && status.isInitialized { body["recovery_seal_type"] = "shamir" }
    var warnings = settings.warnings + status.warnings
    if session.state?.rootGeneration.isOpenByAge == true { warnings.append(RootGenerationAccess.advice) }
    if !warnings.isEmpty { body["warnings"] = .strings(warnings) }
    let node = session.node
    let leader = node.standby == nil ? nil : node.composition.cluster?.status.leader
    let kinds = node.problemKinds(own: node.problems, leader: leader)
    if !kinds.isEmpty { body["problems"] = .strings(kinds.map(\.rawValue)) }
    body["removed_from_cluster"] = .bool(session.node.composition.cluster?.isRemoved ?? false)
    return Reply(.plain(JSONText(body)))
  }
}

/// Parses key shares in requests.
package enum KeyShare {
  /// Decodes hexadecimal digits, or base64 with or without padding. Nil if the text is neither.
  package static func read(_ text: String) -> SecretBytes? {
    if text.utf8.allSatisfy({ Hex.value($0) != nil }) {
      // With an odd number of digits, one is missing or there is one too many.
      return Hex.decode(text).flatMap { $0.count > 1 ? SecretBytes(copying: $0) : nil }
    }
    if let bytes = try? Base64.decode(text) { return SecretBytes(copying: bytes) }
    return (try? Base64.decode(text, padded: false)).map { SecretBytes(copying: $0) }
  }
}
