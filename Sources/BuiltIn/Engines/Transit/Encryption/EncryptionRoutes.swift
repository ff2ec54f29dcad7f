internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives

extension TransitMount {
  enum EncryptionFields {
    static let plaintext = Field.string("plaintext", "The data to encrypt, in base64.", secret: true)
    static let ciphertext = Field.string("ciphertext", "A ciphertext from `encrypt`.")
    static let associatedData = Field.string(
      "associated_data",
      """
      Data that is authenticated but not encrypted, in base64. Decryption needs the same. With the ID of a row, \
      a ciphertext that is copied to another row fails with "cipher: message authentication failed". In a batch, it \
      belongs in each item.
      """)
    static let iv = Field.string("iv", "For managed keys, which are not supported; in base64.")
    static let decryptPadding = Field.string("decrypt_padding_scheme", "oaep or pkcs1v15, for the old ciphertext.")
    static let encryptPadding = Field.string("encrypt_padding_scheme", "oaep or pkcs1v15, for the new ciphertext.")
    static let kind = Field.string(
      "plaintext", "plaintext or wrapped: whether the response also has the plaintext key.")
    static let bits = Field.int("bits", "The size of the key: 128, 256 or 512 bits.")
  }

  static let encryptionRoutes: [Route<TransitMount>] = [
    Route(
      "encrypt/{name}", traits: .pureUpdates,
      fields: [
        Fields.name.description, EncryptionFields.plaintext.description, Fields.context.description,
        Fields.nonce.description,
        Fields.type.description, Fields.convergent.description, Fields.keyVersion.description,
        EncryptionFields.associatedData.description, EncryptionFields.iv.description, Fields.paddingScheme.description,
        Fields.partialFailure.description, Fields.encryptionBatch.description,
      ],
      summary: "Encrypt with a key",
      help: """
        If the key does not exist and the token has the create capability, the key is created with the given type. It \
        is derived if the request has a context.
        """,
      exists: { mount, call in try mount.isCached(call.capture("name")) || mount.exists(call.capture("name")) },
      [.update: { mount, call in try mount.encrypt(call) }]),
    Route(
      "decrypt/{name}", traits: .pureUpdates,
      fields: [
        Fields.name.description, EncryptionFields.ciphertext.description, Fields.context.description,
        Fields.nonce.description,
        EncryptionFields.associatedData.description, Fields.paddingScheme.description,
        Fields.partialFailure.description,
        Fields.encryptionBatch.description,
      ],
      summary: "Decrypt with a key", [.update: { mount, call in try mount.decrypt(call) }]),
    Route(
      "rewrap/{name}", traits: .pureUpdates,
      fields: [
        Fields.name.description, EncryptionFields.ciphertext.description, Fields.context.description,
        Fields.nonce.description,
        Fields.keyVersion.description, EncryptionFields.decryptPadding.description,
        EncryptionFields.encryptPadding.description,
        Fields.encryptionBatch.description,
      ],
      summary: "Encrypt a ciphertext again with another key version",
      [.update: { mount, call in try mount.rewrap(call) }]),
    Route(
      "datakey/{plaintext}/{name}", traits: .pureUpdates,
      fields: [
        Fields.name.description, EncryptionFields.kind.description, Fields.context.description,
        Fields.nonce.description,
        EncryptionFields.bits.description, Fields.keyVersion.description, Fields.paddingScheme.description,
      ],
      summary: "Create a data key, encrypted with this key", [.update: { mount, call in try mount.dataKey(call) }]),
  ]

  /// One text to encrypt or decrypt, from a single request or a batch.
  private struct Item {
    var index = 0
    var text = ""
    var context = ""
    var nonce = ""
    var version: Int64 = 0
    var associatedData = ""
    var padding = ""
    var reference = ""

    func options(_ type: KeyType) throws(OperationError) -> EncryptionOptions {
      var options = EncryptionOptions(version: version)
      options.context = try Base64Input.decode(context)
      options.nonce = try Base64Input.decode(nonce)
      if !padding.isEmpty {
        options.padding = try .named(padding, type, fieldName: "'[\(index)].\(Fields.paddingScheme.name)'")
      }
      if !associatedData.isEmpty {
        if !type.supportsAssociatedData {
          throw OperationError(
            "'[\(index)].associated_data' provided for non-AEAD cipher suite \(type.name)", failsBatch: false)
        }
        options.associatedData = try Base64Input.decode(
          associatedData, "unable to get associated_data/additional_data from factory[\(index)]: ")
      }
      return options
    }
  }

  /// The items of the request's batch, or nil if it has none.
  private func items(_ call: Call, _ name: String, missing: String) throws -> [Item]? {
    guard let batch = try Batch.items(call) else { return nil }
    let version = try call[Fields.keyVersion] ?? 0
    var problems = BatchProblems()
    let items = batch.map { raw in
      Item(
        index: raw.index, text: raw.required(name, missing: missing, &problems),
        context: raw.text("context", &problems), nonce: raw.text("nonce", &problems),
        version: raw.keyVersion(or: version, &problems), associatedData: raw.text("associated_data", &problems),
        padding: raw.text("padding_scheme", &problems), reference: raw.text(Fields.reference, &problems))
    }
    try problems.check()
    try Batch.checkContexts(items.map(\.context))
    return items
  }

  private func request(_ call: Call, _ field: Field<String>) throws -> Item {
    Item(
      text: try call[field] ?? "", context: try call[Fields.context] ?? "", nonce: try call[Fields.nonce] ?? "",
      version: try call[Fields.keyVersion] ?? 0, associatedData: try call[EncryptionFields.associatedData] ?? "",
      padding: try call[Fields.paddingScheme] ?? "")
  }

  // MARK: Encryption

  private func encrypt(_ call: Call) throws -> Reply {
    let batch = try items(call, EncryptionFields.plaintext.name, missing: "missing plaintext to encrypt")
    if batch == nil && !call.has(EncryptionFields.plaintext) {
      throw EngineError.invalid("missing plaintext to encrypt")
    }
    if let batch {
      let key = try keyForEncryption(call, hasContext: !(batch.first?.context.isEmpty ?? true))
      let warnings = try key.record.checkBindings(of: call, using: .contextAndAssociatedData)
      var results = BatchResults(reserving: batch.count)
      for item in batch {
        results.add(item.reference) { writer throws(OperationError) in try encrypt(item, with: key, into: &writer) }
      }
      return results.reply(partialFailure: try call[Fields.partialFailure]).warningInHeaders(warnings)
    }
    let item = try request(call, EncryptionFields.plaintext)
    try check(base64: [item.context, item.nonce, try call[EncryptionFields.iv] ?? ""])
    let key = try keyForEncryption(call, hasContext: !item.context.isEmpty)
    let warnings = try key.record.checkBindings(of: call, using: .contextAndAssociatedData)
    return try response { writer throws(OperationError) in try encrypt(item, with: key, into: &writer) }
      .warningInHeaders(warnings)
  }

  /// Checks these fields before a key is created for the request.
  private func check(base64 texts: [String]) throws {
    try asEngineError { () throws(OperationError) in for text in texts { _ = try Base64Input.decode(text) } }
  }

  private func encrypt(_ item: Item, with key: LoadedKey, into writer: inout JSONWriter) throws(OperationError) {
    let plaintext = try Base64Input.decode(item.text)
    let (ciphertext, version) = try key.encrypt(plaintext, try item.options(key.type), random: context.random)
    writer.name("ciphertext")
    writer.string(ciphertext)
    writer.name("key_version")
    writer.int(version)
  }

  private func response(_ body: (inout JSONWriter) throws(OperationError) -> Void) throws -> Reply {
    var writer = JSONWriter()
    writer.beginObject()
    do throws(OperationError) { try body(&writer) } catch { throw error.refusal }
    writer.endObject()
    return .data(JSONText(trusted: writer.bytes))
  }

  /// The key of the request. It is created if it does not exist and the token has the create capability.
  private func keyForEncryption(_ call: Call, hasContext: Bool) throws -> LoadedKey {
    let name = call.capture("name")
    if let key = try load(name) { return key }
    guard call.operation == .create, try !upsertIsDisabled() else {
      throw EngineError.invalid("encryption key not found")
    }
    let convergent = try call[Fields.convergent] ?? false
    if convergent && !hasContext {
      throw EngineError.invalid("convergent encryption requires derivation to be enabled, so context is required")
    }
    let typeName = try call[Fields.type] ?? KeyType.aes256.rawValue
    guard let type = KeyType(rawValue: typeName), type.supportsEncryption, !type.isExtended else {
      throw EngineError.invalid("unknown key type \(typeName)")
    }
    var record = try Self.newRecord(type, derived: hasContext, convergent: convergent)
    _ = try record.checkBindings(of: call, using: .contextAndAssociatedData)
    record.append(try freshVersion(of: record, at: call.now))
    return try create(name, record).key
  }

  // MARK: Decryption

  private func decrypt(_ call: Call) throws -> Reply {
    let batch = try items(call, EncryptionFields.ciphertext.name, missing: "missing ciphertext to decrypt")
    let singleItem = batch == nil ? try request(call, EncryptionFields.ciphertext) : nil
    if let singleItem, singleItem.text.isEmpty { throw EngineError.invalid("missing ciphertext to decrypt") }
    guard let key = try load(call.capture("name")) else { throw EngineError.invalid("encryption key not found") }
    let warnings = try key.record.checkBindings(of: call, using: .contextAndAssociatedData)
    if let singleItem {
      return try response { writer throws(OperationError) in try decrypt(singleItem, with: key, into: &writer) }
        .warningInHeaders(warnings)
    }
    let items = batch ?? []
    var results = BatchResults(reserving: items.count)
    for item in items {
      results.add(
        item.reference,
        failed: { writer in
          writer.name("plaintext")
          writer.string("")
        },
        { writer throws(OperationError) in try decrypt(item, with: key, into: &writer) })
    }
    return results.reply(partialFailure: try call[Fields.partialFailure]).warningInHeaders(warnings)
  }

  private func decrypt(_ item: Item, with key: LoadedKey, into writer: inout JSONWriter) throws(OperationError) {
    if item.text.isEmpty { throw OperationError("missing ciphertext to decrypt") }
    let plaintext = try key.decrypt(item.text, try item.options(key.type))
    writer.name("plaintext")
    writer.string(Base64.encode(plaintext))
  }
}
