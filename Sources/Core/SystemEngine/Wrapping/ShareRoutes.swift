internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let token: Field<String> = .string("token", "The wrapping token to track.", required: true, secret: true)
  static let description: Field<String> = .string("description", "What is shared, in at most 2048 bytes.").asFreeText
  static let id: Field<String> = .string("id", "The ID of the share.", required: true)
  static let entity: Field<String> = .string("entity_id", "The ID of the entity that has sent them.")
}

extension SystemEngine {
  static let shareRoutes: [Route<SystemEngine>] = [
    Route(
      "wrapping/shares/", traits: [.noPolicy, .everyNamespace],
      fields: [Fields.token.description, Fields.description.description],
      summary: "Track a wrapping token, and list the caller's tracked ones with their states",
      help: """
        Needs `update` on sys/wrapping/wrap. The list never contains the tokens. A share is waiting, opened, \
        expired or withdrawn, and rewrapping counts as opening. It belongs to the sender's entity, or to the token \
        if that has none. The server keeps each sender's latest 500 shares for at least 30 days after they expire.
        """, permits: { try mayShare($0) },
      [.update: { try addShare($1) }, .list: { try listShares($1) }]),
    Route(
      "wrapping/shares/withdraw", traits: [.noPolicy, .everyNamespace, .changesData], fields: [Fields.id.description],
      summary: "Revoke a wrapping token that the caller tracks",
      help: "Needs `update` on sys/wrapping/wrap. Fails if the response may have been opened.",
      permits: { try mayShare($0) },
      [.update: { try withdrawShare($1) }]),
    Route(
      "wrapping/shares/entity/{entity_id}", traits: [.sudo, .everyNamespace, .keepsConfiguration],
      fields: [Fields.entity.description], summary: "List or withdraw the shares of an entity that can still be opened",
      [.read: { try shares(ofEntity: $1, withdraws: false) }, .delete: { try shares(ofEntity: $1, withdraws: true) }]),
  ]

  /// Whoever may wrap may track it. Stored `default` policies do not name these routes.
  private static func mayShare(_ call: Call) throws -> Bool {
    try call.session.holds(AccessRequest(.update, path: "sys/wrapping/wrap"))
      && !call.origin.denies(call.operation, call.mountPoint + call.path)
  }

  private static func sender(_ call: Call) throws -> TokenEntry {
    guard let token = try call.session.token else { throw EngineError.denied }
    return token
  }

  private static func addShare(_ call: Call) throws -> Reply {
    let sender = try sender(call)
    let description = try call[Fields.description] ?? ""
    guard description.utf8.count <= 2048 else { throw EngineError.invalid("description is longer than 2048 bytes") }
    guard let text = try call[Fields.token], !text.isEmpty else { throw EngineError.invalid("missing token") }
    let token = try call.wrapping.admit(field: .string(text), callerToken: "", now: call.now)
    let id = try call.tokens.addShare(token, description: description, sender: sender, now: call.now)
    return .data(["id": .string(id)])
  }

  private static func listShares(_ call: Call) throws -> Reply {
    let shares = try call.tokens.shares(of: try sender(call), now: call.now)
    return .keys(shares.map(\.id), info: JSONObject(shares.map { ($0.id, .object($0.json)) }))
  }

  private static func shares(ofEntity call: Call, withdraws: Bool) throws -> Reply {
    let id = call.capture("entity_id")
    let entity = try call.namespace.identity.entity(id: id)
    // The shares of a token without an entity belong to its accessor.
    var created: [String] = []
    var gaps: [String] = []
    if let entity {
      let live = try LiveTokens(call)
      gaps += try live.forEach(of: entity) { if $1 == .created { created.append($0.id) } }
      gaps += try live.forEachBelow(of: entity) { token, relation, _ in
        if relation == .created { created.append(token.accessor) }
      }
    }
    // A share is stored where it was made, which can be below the namespace of its sender.
    var shares: [Share] = []
    let senders = [id] + (entity?.mergedIDs ?? []) + created
    let own = try (id: call.namespace.id, tokens: call.tokens)
    for (namespace, tokens) in try [own] + call.subtree.tokensOfDescendants() {
      for sender in senders where try !tokens.waitingShares(ofEntity: sender, withdraws: false, now: call.now).isEmpty {
        guard try call.repeated(in: namespace) != nil else {
          gaps.append("A namespace below has some. It is locked, or you may not ask there.")
          break
        }
        shares += try tokens.waitingShares(ofEntity: sender, withdraws: withdraws, now: call.now)
      }
    }
    if let gap = gaps.first { throw EngineError.busy("there may be more shares: " + gap) }
    return .data(["shares": .array(shares.map { .object($0.json) })])
  }

  private static func withdrawShare(_ call: Call) throws -> Reply {
    let sender = try sender(call)
    guard let id = try call[Fields.id], (1...64).contains(id.utf8.count),
      let share = try call.tokens.withdrawShare(id, of: sender, now: call.now)
    else { throw EngineError.invalid("you have no share with this ID") }
    switch share.state {
    case .opened: throw EngineError.invalid("the share has already been opened")
    case .unknown: throw EngineError.invalid("the share has ended, and may have been opened")
    case .waiting, .expired, .withdrawn: return .data(share.json)
    }
  }
}
