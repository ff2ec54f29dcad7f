internal import ACME
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

extension PKIMount {
  /// External accounts, which administrators hand out. They need a token.
  static let externalAccountRoutes: [Route<PKIMount>] =
    ACMEDirectory.patterns.map { directory in
      Route(
        pattern(directory, "new-eab"), summary: "Create an external account for this ACME directory",
        help: "Its ID and key allow one client to create an account.",
        [.update: { engine, call in try engine.newExternalAccount(call, directory) }])
    } + [
      Route(
        "eab/", summary: "External accounts that nobody has used yet",
        [.list: { engine, _ in try engine.listExternalAccounts() }]),
      Route(
        "eab/{key_id}", summary: "Delete an external account",
        [
          .delete: { engine, call in
            let id = call.capture("key_id")
            guard try engine.externalAccount(id) != nil else { return .warning("No key id found with id: \(id)") }
            try engine.storage.delete(ACMEKeys.external + id)
            return .data(.null)
          }
        ]),
    ]

  private func newExternalAccount(_ call: Call, _ pattern: String) throws -> Reply {
    let directory = pattern.replacing("{role}", with: call.capture("role"))
      .replacing("{issuer_ref}", with: call.capture("issuer_ref"))
    let external = ExternalAccount(id: context.random.uuid(), directory: directory, created: call.now)
    let secret = Base64.encode(context.random.bytes(32), alphabet: .url, padded: false)
    var record = external.description
    record["key"] = .string(secret)
    try storage.put(ACMEKeys.external + external.id, JSONText(record).bytes)
    var members = Self.members(of: external)
    members["id"] = .string(external.id)
    members["key"] = .string(secret)
    return .data(members)
  }

  private func listExternalAccounts() throws -> Reply {
    let ids = try storage.list(ACMEKeys.external)
    var info: [(String, JSONValue)] = []
    for id in ids {
      if let (external, _) = try externalAccount(id) { info.append((id, .object(Self.members(of: external)))) }
    }
    return .keys(ids, info: JSONObject(info))
  }

  private static func members(of external: ExternalAccount) -> JSONObject {
    [
      "acme_directory": .string(external.directory + "directory"), "created_on": .string(external.created.rfc3339),
      "key_type": "hs",
    ]
  }

  /// Nil if there is none, or if it was used.
  func externalAccount(_ id: String) throws -> (ExternalAccount, SecretBytes)? {
    guard !id.contains("/") else { return nil }
    return try acmeRecord(ACMEKeys.external + id) { record in
      guard let external = ExternalAccount(description: record), let text = record["key"]?.stringValue,
        let key = try? Base64.decode(text, alphabet: .url, padded: false)
      else { return nil }
      return (external, SecretBytes(copying: key))
    }
  }
}
