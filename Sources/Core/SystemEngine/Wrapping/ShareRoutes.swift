internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let token: Field<String> = .string("token", "The wrapping token to track.", required: true, secret: true)
  static let description: Field<String> = .string("description", "What is shared, in at most 2048 bytes.").asFreeText
  static let id: Field<String> = .string("id", "The ID of the share.", required: true)
}

extension SystemEngine {
  static let shareRoutes: [Route<SystemEngine>] = [
    Route(
      "wrapping/shares/", traits: [.noPolicy, .everyNamespace],
      fields: [Fields.token.description, Fields.description.description],
      summary: "Track a wrapping token, and list the caller's tracked ones with their states",
      help: "Needs `update` on sys/wrapping/wrap. The list never contains the tokens.", permits: { try mayShare($0) },
      [.update: { try addShare($1) }, .list: { try listShares($1) }]),
    Route(
      "wrapping/shares/withdraw", traits: [.noPolicy, .everyNamespace], fields: [Fields.id.description],
      summary: "Revoke a wrapping token that the caller tracks",
      help: "Needs `update` on sys/wrapping/wrap. Fails if the response may have been opened.",
      permits: { try mayShare($0) },
      [.update: { try withdrawShare($1) }]),
  ]

  /// Whoever may wrap may track it. Stored `default` policies do not name these routes.
  private static func mayShare(_ call: Call) throws -> Bool {
    try call.origin.grants(.update, "sys/wrapping/wrap")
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
