internal import EngineAPI
internal import JSONText
internal import Primitives

private enum Fields {
  static let issuer = Field.string("default", "The default issuer: an ID or a name.")
  static let followsLatest = Field.bool(
    "default_follows_latest_issuer", "Whether each new issuer with a key becomes the default.")
}

extension PKIMount {
  static let defaultIssuerRoutes: [Route<PKIMount>] = [
    Route(
      "config/issuers", fields: [Fields.issuer.description, Fields.followsLatest.description],
      summary: "The default issuer", otherPaths: { _, call in call.operation == .read ? [] : ["root/replace"] },
      [
        .read: { engine, _ in .data(try engine.authorities().defaultMembers) },
        .update: { engine, call in try engine.setDefaultIssuer(call, otherwise: "") },
      ]),
    Route(
      "root/replace", otherNames: ["config/issuers"], fields: [Fields.issuer.description],
      summary: "Make another root the default",
      help: "Without a name this is the issuer next, which root/rotate creates.",
      [.update: { engine, call in try engine.setDefaultIssuer(call, otherwise: "next") }]),
  ]

  /// - Parameter otherwise: the issuer if the request names none.
  private func setDefaultIssuer(_ call: Call, otherwise: String) throws -> Reply {
    let reference = try call[Fields.issuer] ?? otherwise
    guard !reference.isEmpty, reference != "default" else {
      throw EngineError.invalid("Invalid issuer specification; must be non-empty and can't be 'default'.")
    }
    let followsLatest = try call[Fields.followsLatest]
    let members = try changeAuthorities { authorities, _ in
      guard let issuer = authorities.findIssuer(reference) else {
        throw EngineError.invalid(
          "Error resolving issuer reference: unable to find PKI issuer for reference: \(reference)")
      }
      authorities.defaultIssuer = issuer.id
      authorities.defaultFollowsLatest = followsLatest ?? authorities.defaultFollowsLatest
      return (authorities.defaultMembers, issuer.keyID.isEmpty)
    }
    let warnings = members.1 ? ["The mount has no private key for this issuer, so it cannot sign."] : []
    return .data(members.0, warnings: warnings)
  }
}

extension Authorities {
  fileprivate var defaultMembers: JSONObject {
    ["default": .string(defaultIssuer), "default_follows_latest_issuer": .bool(defaultFollowsLatest)]
  }
}
