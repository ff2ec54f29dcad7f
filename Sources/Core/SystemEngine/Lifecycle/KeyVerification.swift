internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import SecretMemory

private enum Fields {
  static let key = Field.string(
    "key", "An unseal key or recovery key to verify, in hexadecimal or base64.", secret: true)
  static let ciphertext: Field<String> = .string(
    "proof", "What `coffer operator verify-seal-key` computes with the copy.")
}

extension SystemEngine {
  static let verificationRoutes: [Route<SystemEngine>] = [
    Route(
      "verify-seal", traits: [.sudo], outbound: [.update], fields: [Fields.key.description],
      summary: "Check that the seals and keys can unseal the node, without sealing it",
      [.update: { try verifySeal($1) }]),
    Route(
      "verify-seal/key-copy", outbound: [.update], fields: [Fields.ciphertext.description],
      summary: "Whether somebody has shown a copy of the static seal's key",
      [.read: { try keyCopy($1) }, .update: { try verifyKeyCopy($1) }]),
  ]

  private static func keyCopy(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    let copy = try session.node.keyVerifier.sealKeyCopy(state)
    return .data([
      "needed": .bool(copy.keyID != nil), "key_id": .string(copy.keyID ?? ""),
      "verified": copy.verified.map { .string($0.rfc3339) } ?? .null,
    ])
  }

  private static func verifyKeyCopy(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    guard let ciphertext = try? Base64.decode(try call[Fields.ciphertext] ?? ""), !ciphertext.isEmpty else {
      throw EngineError.invalid("'proof' must be a base64 string")
    }
    try session.node.keyVerifier.verifyCopy(state, ciphertext: ciphertext)
    return try keyCopy(call)
  }

  private static func verifySeal(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    var share: SecretBytes?
    if let text = try call[Fields.key], !text.isEmpty {
      guard let key = KeyShare.read(text) else {
        throw EngineError.invalid("'key' must be a valid hex or base64 string")
      }
      share = key
    }
    let result = try session.node.keyVerifier.verify(state, share: share)
    var data: JSONObject = [
      "seals": .array(
        result.seals.map { seal in
          [
            "name": .string(seal.name), "type": .string(seal.type), "usable": .bool(seal.problem == nil),
            "problem": .string(seal.problem ?? ""), "key_id": .string(seal.keyID),
            "needs_old_key": seal.needsOldKey.map(JSONValue.bool) ?? .null,
            "rewrap_problem": .string(seal.rewrapProblem ?? ""),
          ]
        }),
      "key_sets": .array(
        result.keySets.map { set in
          [
            "name": .string(set.name), "shares": .int(set.shares.shares), "threshold": .int(set.shares.threshold),
            "verified": .int(set.verified),
          ]
        }),
    ]
    data["advice"] = .array(result.warnings.map(JSONValue.string))
    if let keySet = result.keySet { data["key_belongs_to"] = .string(keySet) }
    return .data(data)
  }
}
