internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import SecretMemory

private enum Fields {
  static let shares = Field.int("secret_shares", "The number of shares of the new key.")
  static let threshold = Field.int("secret_threshold", "The number of shares that are necessary to use the new key.")
  static let stored = Field.int("stored_shares", "Ignored. Accepted for compatibility.", deprecated: true)
  static let pgpKeys = Field.strings("pgp_keys", "PGP public keys in base64 that encrypt the shares, one for each.")
  static let backup = Field.bool("backup", "Also store the encrypted shares on the server.")
  static let verification = Field.bool(
    "require_verification", "The new shares become valid only after enough of them have been submitted.")
  static let recoveryUnseal = Field.bool(
    "recovery_keys_unseal",
    "Whether the new recovery keys can also unseal the node if all its seals are lost. By default, they can if the "
      + "current ones can.")
  static let key = Field.string("key", "A share, in hexadecimal or base64.", secret: true)
  static let nonce = Field.string("nonce", "The nonce of the operation.")
}

extension SystemEngine {
  static let rekeyRoutes: [Route<SystemEngine>] =
    rekeyRoutes(.barrier, below: "rekey") + rekeyRoutes(.recovery, below: "rekey-recovery-key") + [
      backupRoute("rekey/backup", .barrier), backupRoute("rekey/recovery-key-backup", .recovery),
    ]

  private static func rekeyRoutes(_ target: RekeyTarget, below folder: String) -> [Route<SystemEngine>] {
    let start = Route<SystemEngine>(
      RoutePattern(stringLiteral: folder + "/init"), traits: [.unauthenticatedIfConfigured],
      fields: [
        Fields.shares.description, Fields.threshold.description, Fields.stored.description,
        Fields.pgpKeys.description, Fields.backup.description, Fields.verification.description,
        Fields.nonce.description,
      ] + (target == .recovery ? [Fields.recoveryUnseal.description] : []),
      summary: "Start and cancel a rekey operation, or read its status",
      [
        .read: { try rekeyStatus($1, target) }, .update: { try beginRekey($1, target) },
        .delete: { try cancelRekey($1, target) },
      ])
    let update = Route<SystemEngine>(
      RoutePattern(stringLiteral: folder + "/update"), traits: [.unauthenticatedIfConfigured],
      fields: [Fields.key.description, Fields.nonce.description], summary: "Submit one of the current shares",
      [.update: { try submitRekeyShare($1, target) }])
    let verify = Route<SystemEngine>(
      RoutePattern(stringLiteral: folder + "/verify"), traits: [.unauthenticatedIfConfigured],
      fields: [Fields.key.description, Fields.nonce.description],
      summary: "Submit one of the new shares, to verify that their holders have them",
      [
        .read: { try rekeyVerification($1, target) }, .update: { try verifyRekey($1, target) },
        .delete: { try restartVerification($1, target) },
      ])
    return [start, update, verify]
  }

  private static func backupRoute(_ pattern: RoutePattern, _ target: RekeyTarget) -> Route<SystemEngine> {
    Route(
      pattern, traits: [.sudo, .dataAtTop], summary: "The encrypted shares that the server stores",
      [.read: { try readBackup($1, target) }, .delete: { try deleteBackup($1, target) }])
  }

  private static func readBackup(_ call: Call, _ target: RekeyTarget) throws -> Reply {
    let state = try call.active.state
    guard let backup = try state.shareBackup(target) else {
      throw EngineError.invalid("no backed-up keys found")
    }
    /// A person can have several shares.
    func messages(_ encode: ([UInt8]) -> String) -> JSONValue {
      var byFingerprint = JSONObject()
      for entry in backup.entries {
        let earlier = byFingerprint[entry.fingerprint]?.arrayValue ?? []
        byFingerprint[entry.fingerprint] = .array(earlier + [.string(encode(entry.message))])
      }
      return .object(byFingerprint)
    }
    return .data([
      "nonce": .string(backup.nonce), "keys": messages { Hex.encode($0) },
      "keys_base64": messages { Base64.encode($0) },
    ])
  }

  private static func deleteBackup(_ call: Call, _ target: RekeyTarget) throws -> Reply {
    let state = try call.active.state
    try state.deleteShareBackup(target)
    return .none
  }

  private static func active(
    _ call: Call, _ target: RekeyTarget
  ) throws -> (rekey: RekeyCeremony, state: ActiveState) {
    let (session, state) = try call.active
    try session.node.rekey.check(target)
    return (session.node.rekey, state)
  }

  private static func rekeyStatus(_ call: Call, _ target: RekeyTarget) throws -> Reply {
    let (rekey, state) = try active(call, target)
    return statusReply(try rekey.status(target, state))
  }

  private static func beginRekey(_ call: Call, _ target: RekeyTarget) throws -> Reply {
    let (rekey, state) = try active(call, target)
    var request = RekeyRequest(
      shares: ShareConfiguration(
        shares: Int(clamping: try call[Fields.shares] ?? 0), threshold: Int(clamping: try call[Fields.threshold] ?? 0)))
    request.pgpKeys = try call[Fields.pgpKeys] ?? []
    request.backup = try call[Fields.backup] ?? false
    request.recoveryUnseals = try call[Fields.recoveryUnseal]
    request.requiresVerification = try call[Fields.verification] ?? false
    return statusReply(try rekey.begin(target, state, request))
  }

  private static func cancelRekey(_ call: Call, _ target: RekeyTarget) throws -> Reply {
    let (rekey, _) = try active(call, target)
    var nonce = try call[Fields.nonce] ?? ""
    // Clients send the nonce in the body, which the server does not parse for DELETE requests.
    let body = try call.session.inbound.body
    if nonce.isEmpty, !body.isEmpty, let value = try? JSONParser.parse(body)["nonce"]?.stringValue { nonce = value }
    try rekey.cancel(target, nonce: nonce)
    return .none
  }

  /// Cancels without a nonce. Only for routes that need a token.
  static func cancelAnyRekey(_ call: Call, _ target: RekeyTarget) throws -> Reply {
    let (rekey, state) = try active(call, target)
    try rekey.cancel(target, nonce: try rekey.status(target, state).nonce)
    return .none
  }

  private static func submitRekeyShare(_ call: Call, _ target: RekeyTarget) throws -> Reply {
    let (share, nonce) = try submittedShare(call)
    let (rekey, state) = try active(call, target)
    switch try rekey.submit(target, state, share: share, nonce: nonce) {
    case .progress(let status): return statusReply(status)
    case .complete(let status, let shares):
      var body: JSONObject = [
        "nonce": .string(status.nonce), "complete": true,
        "keys": .strings(shares.map { $0.withBytes { Hex.encode($0) } }),
        "keys_base64": .strings(shares.map { $0.withBytes { Base64.encode($0) } }),
        "pgp_fingerprints": fingerprints(status), "backup": .bool(status.backup),
        "verification_required": .bool(status.requiresVerification),
      ]
      if !status.verificationNonce.isEmpty { body["verification_nonce"] = .string(status.verificationNonce) }
      return Reply(.plain(JSONText(body)))
    }
  }

  private static func rekeyVerification(_ call: Call, _ target: RekeyTarget) throws -> Reply {
    verification(try active(call, target).rekey.verification(target))
  }

  private static func restartVerification(_ call: Call, _ target: RekeyTarget) throws -> Reply {
    verification(try active(call, target).rekey.restartVerification(target))
  }

  private static func verifyRekey(_ call: Call, _ target: RekeyTarget) throws -> Reply {
    let (share, nonce) = try submittedShare(call)
    let (rekey, state) = try active(call, target)
    switch try rekey.verify(target, state, share: share, nonce: nonce) {
    case .progress(let status): return verification(status)
    case .complete(let status, _):
      return Reply(
        .plain(JSONText(["nonce": .string(status.verificationNonce), "complete": true] as JSONObject)))
    }
  }

  private static func statusReply(_ status: RekeyStatus) -> Reply {
    var body: JSONObject = [
      "nonce": .string(status.nonce), "started": .bool(status.isStarted), "t": .int(status.shares.threshold),
      "n": .int(status.shares.shares), "progress": .int(status.progress), "required": .int(status.required),
      "pgp_fingerprints": fingerprints(status), "backup": .bool(status.backup),
      "verification_required": .bool(status.requiresVerification),
    ]
    if !status.verificationNonce.isEmpty { body["verification_nonce"] = .string(status.verificationNonce) }
    return Reply(.plain(JSONText(body)))
  }

  private static func fingerprints(_ status: RekeyStatus) -> JSONValue {
    status.pgpFingerprints.isEmpty ? .null : .strings(status.pgpFingerprints)
  }

  private static func verification(_ status: RekeyStatus) -> Reply {
    let body: JSONObject = [
      "nonce": .string(status.verificationNonce), "started": .bool(!status.verificationNonce.isEmpty),
      "t": .int(status.shares.threshold), "n": .int(status.shares.shares),
      "progress": .int(status.verificationNonce.isEmpty ? 0 : status.progress),
    ]
    return Reply(.plain(JSONText(body)))
  }
}
