internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import SecretMemory

private enum Fields {
  static let name = Field.string("name", "The name of the set.")
  static let shares = Field.int("secret_shares", "The number of shares of the new key.")
  static let threshold = Field.int("secret_threshold", "The number of shares that are necessary to unseal.")
  static let approver = Field.string(
    "approved_by",
    "The set whose holders approve the change, or \"recovery\" for the recovery keys. By default the first set.")
  static let allLost = Field.bool(
    "all_lost",
    "Add the set without approval, because too many shares are lost. It becomes valid after 72 hours, unless a holder "
      + "of a current share stops it.")
  static let key = Field.string("key", "A share, in hexadecimal or base64.", secret: true)
  static let nonce = Field.string("nonce", "The nonce of the change.")
}

/// A node can have several sets of unseal keys. A change needs a root token and the shares of another set.
extension SystemEngine {
  static let unsealKeyRoutes: [Route<SystemEngine>] = [
    Route(
      "unseal-keys", traits: [.sudo], summary: "List the sets of unseal keys",
      [.read: { try unsealKeys($1) }, .list: { try unsealKeys($1) }]),
    Route("unseal-keys/", traits: [.sudo], summary: "List the sets of unseal keys", [.list: { try unsealKeys($1) }]),
    Route(
      "unseal-keys/{name}", traits: [.sudo],
      fields: [
        Fields.name.description, Fields.shares.description, Fields.threshold.description, Fields.approver.description,
        Fields.allLost.description,
      ], summary: "Start to add a set of unseal keys", [.update: { try addUnsealKeys($1) }]),
    Route(
      "unseal-keys/{name}/remove", traits: [.sudo], fields: [Fields.name.description, Fields.approver.description],
      summary: "Start to remove a set of unseal keys", [.update: { try removeUnsealKeys($1) }]),
    Route(
      "unseal-keys/{name}/approve", traits: [.sudo],
      fields: [Fields.name.description, Fields.key.description, Fields.nonce.description],
      summary: "Submit one share to approve the change", [.update: { try approveUnsealKeys($1) }]),
    // This endpoint needs no token, because a holder of a share may not have one.
    Route(
      "unseal-keys/{name}/stop", traits: [.unauthenticated],
      fields: [Fields.name.description, Fields.key.description],
      summary: "Remove a set that is not valid yet, with any current share",
      [.update: { try stopUnsealKeys($1) }]),
  ]

  private static func root(_ call: Call) throws -> (keys: UnsealKeyCeremony, state: ActiveState) {
    let (session, state) = try call.active
    guard session.token?.isRoot == true else { throw EngineError.denied }
    return (session.node.unsealKeys, state)
  }

  private static func unsealKeys(_ call: Call) throws -> Reply {
    let (keys, state) = try root(call)
    let sets = try keys.all(state)
    let details = sets.map { set -> (String, JSONValue) in
      (
        set.name,
        [
          "secret_shares": .int(set.shares.shares), "secret_threshold": .int(set.shares.threshold),
          "counts_from": set.countsFrom.map { .string($0.rfc3339) } ?? .null,
        ]
      )
    }
    return .data(["keys": .strings(sets.map(\.name)), "key_info": .object(JSONObject(details))])
  }

  private static func addUnsealKeys(_ call: Call) throws -> Reply {
    let (keys, state) = try root(call)
    let name = call.captures["name"] ?? ""
    let shares = ShareConfiguration(
      shares: Int(clamping: try call[Fields.shares] ?? 0), threshold: Int(clamping: try call[Fields.threshold] ?? 0))
    if try call[Fields.allLost] == true {
      let (shares, countsFrom) = try keys.addLater(state, name: name, shares: shares)
      var body = complete(shares)
      body["counts_from"] = .string(countsFrom.rfc3339)
      return .data(body)
    }
    return statusReply(
      try keys.beginAdding(state, name: name, shares: shares, approver: try call[Fields.approver]))
  }

  private static func removeUnsealKeys(_ call: Call) throws -> Reply {
    let (keys, state) = try root(call)
    let status = try keys.beginRemoving(
      state, name: call.captures["name"] ?? "", approver: try call[Fields.approver])
    return status.map(statusReply) ?? .data(complete([]))
  }

  private static func approveUnsealKeys(_ call: Call) throws -> Reply {
    let (share, nonce) = try submittedShare(call)
    let (keys, state) = try root(call)
    switch try keys.approve(state, name: call.captures["name"] ?? "", share: share, nonce: nonce) {
    case .progress(let status): return statusReply(status)
    case .complete(let shares): return .data(complete(shares))
    }
  }

  private static func stopUnsealKeys(_ call: Call) throws -> Reply {
    let (share, _) = try submittedShare(call)
    let (session, state) = try call.active
    try session.node.unsealKeys.stop(state, name: call.captures["name"] ?? "", share: share)
    return .none
  }

  private static func statusReply(_ status: UnsealKeyChangeStatus) -> Reply {
    .data([
      "nonce": .string(status.nonce), "progress": .int(status.progress), "required": .int(status.required),
      "complete": false,
    ])
  }

  private static func complete(_ shares: [SecretBytes]) -> JSONObject {
    [
      "complete": true, "keys": .strings(shares.map { $0.withBytes { Hex.encode($0) } }),
      "keys_base64": .strings(shares.map { $0.withBytes { Base64.encode($0) } }),
    ]
  }
}
