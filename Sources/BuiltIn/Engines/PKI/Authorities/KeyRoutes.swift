internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives

private enum Fields {
  static let key = Field.string("key_ref", "The key: an ID, a name, or default.")
  static let defaultKey = Field.string("default", "The default key: an ID or a name.", required: true)
}

extension PKIMount {
  private static let generateFields =
    AuthorityFields.newKey + [IssueFields.format.description, IssueFields.keyFormat.description]

  static let keyRoutes: [Route<PKIMount>] =
    ["internal", "exported", "kms"].map { kind in
      Route(
        RoutePattern(stringLiteral: "keys/generate/" + kind), fields: generateFields,
        summary: "Generate a key for an authority", [.update: { engine, call in try engine.generateKey(call, kind) }])
    } + [
      Route(
        "keys/", traits: .pureReads, summary: "List keys",
        [
          .list: { engine, _ in
            let authorities = try engine.authorities()
            return .keys(
              authorities.keys.map(\.id),
              info: JSONObject(
                authorities.keys.map { key in
                  (key.id, ["key_name": .string(key.name), "is_default": .bool(key.id == authorities.defaultKey)])
                }))
          }
        ]),
      Route(
        "key/{key_ref}", fields: [Fields.key.description, AuthorityFields.keyName.description],
        summary: "Read, rename and delete a key", help: "Private keys are never returned. A key in use stays.",
        otherPaths: { engine, call in try engine.paths(ofKey: call.capture("key_ref")) },
        [
          .read: { engine, call in .data(try engine.authorities().key(call.capture("key_ref")).responseFields) },
          .update: { engine, call in
            let name = try call[AuthorityFields.keyName] ?? ""
            return .data(
              try engine.changeAuthorities { authorities, _ in
                let id = try authorities.key(call.capture("key_ref")).id
                guard let index = authorities.keys.firstIndex(where: { $0.id == id }) else { return JSONObject() }
                if authorities.keys[index].name != name { try authorities.checkNew(keyName: name) }
                authorities.keys[index].name = name
                return authorities.keys[index].responseFields
              })
          },
          .delete: { engine, call in
            try engine.deleteKey(call.capture("key_ref"))
            return .none
          },
        ]),
      Route(
        "config/keys", fields: [Fields.defaultKey.description], summary: "The default key",
        [
          .read: { engine, _ in .data(["default": .string(try engine.authorities().defaultKey)]) },
          .update: { engine, call in
            let reference = try call[Fields.defaultKey] ?? ""
            guard !reference.isEmpty, reference != "default" else {
              throw EngineError.invalid("Invalid key specification; must be non-empty and can't be 'default'.")
            }
            let id = try engine.changeAuthorities { authorities, _ in
              guard let key = authorities.findKey(reference) else {
                throw EngineError.invalid(
                  "Error resolving issuer reference: unable to find PKI key for reference: \(reference)")
              }
              authorities.defaultKey = key.id
              return key.id
            }
            return .data(["default": .string(id)])
          },
        ]),
    ]

  private func generateKey(_ call: Call, _ kind: String) throws -> Reply {
    if kind == "kms" { throw Self.noManagedKeys }
    let keyKind: AsymmetricKey.Kind
    do throws(EngineError) {
      keyKind = try KeyKind.of(
        type: try call[AuthorityFields.keyType] ?? "rsa", bits: try call[AuthorityFields.keyBits] ?? 0)
    } catch { throw EngineError.invalid("Validation for key_type, key_bits failed: \(error)") }
    let choice = try newKey(keyKind, name: try call[AuthorityFields.keyName] ?? "", isExported: kind == "exported")
    try changeAuthorities { authorities, transaction in try Self.store(choice, &authorities, &transaction) }
    var data: JSONObject = [
      "key_id": .string(choice.entry.id), "key_name": .string(choice.entry.name),
      "key_type": .string(choice.key.kind.typeName),
    ]
    if let key = choice.exportedKey {
      data["private_key"] = .string(try CertificateFormat.pem.text(key, isPKCS8: false))
    }
    return .data(data)
  }

  private func deleteKey(_ reference: String) throws {
    try changeAuthorities { authorities, transaction in
      guard let key = authorities.findKey(reference) else { return }
      if let issuer = authorities.issuers.first(where: { $0.keyID == key.id }) {
        throw EngineError.invalid("Failed to Delete Key.  Key in Use by Issuer: \(issuer.id)")
      }
      authorities.keys.removeAll { $0.id == key.id }
      if authorities.defaultKey == key.id { authorities.defaultKey = "" }
      transaction.delete(Self.privateKeyKey(key.id))
    }
    cachedKeys.withLock { $0 = [:] }
  }
}
