internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives

extension TransitMount {

  /// One ciphertext to encrypt again, from a single request or a batch.
  private struct Item {
    var index = 0
    let ciphertext: String
    let context: String
    let nonce: String
    let version: Int64
    let decryptPadding: String
    let encryptPadding: String
    var reference = ""
  }

  func rewrap(_ call: Call) throws -> Reply {
    if let batch = try Batch.items(call, acceptingNumbers: true) { return try rewrap(batch, call) }
    let item = Item(
      ciphertext: try call[EncryptionFields.ciphertext] ?? "", context: try call[Fields.context] ?? "",
      nonce: try call[Fields.nonce] ?? "", version: try call[Fields.keyVersion] ?? 0,
      decryptPadding: try call[EncryptionFields.decryptPadding] ?? "",
      encryptPadding: try call[EncryptionFields.encryptPadding] ?? "")
    if item.ciphertext.isEmpty { throw EngineError.invalid(Self.missingCiphertext.text) }
    let key = try keyForRewrapping(call)
    let (ciphertext, version) = try asEngineError { () throws(OperationError) in try rewrapped(item, with: key) }
    let warnings = try key.record.checkBindings(of: call, using: .context)
    return Reply.data(["ciphertext": .string(ciphertext), "key_version": .int(version)])
      .warningInHeaders(warnings)
  }

  private func rewrap(_ batch: [BatchItem], _ call: Call) throws -> Reply {
    let version = try call[Fields.keyVersion] ?? 0
    var problems = BatchProblems()
    let items = batch.map { raw in
      Item(
        index: raw.index, ciphertext: raw.text(EncryptionFields.ciphertext.name, &problems),
        context: raw.text(Fields.context.name, &problems), nonce: raw.text(Fields.nonce.name, &problems),
        version: raw.keyVersion(or: version, &problems),
        decryptPadding: raw.text(EncryptionFields.decryptPadding.name, &problems),
        encryptPadding: raw.text(EncryptionFields.encryptPadding.name, &problems),
        reference: raw.text(Fields.reference, &problems))
    }
    try problems.check()
    try Batch.checkContexts(items.map(\.context))
    let key = try keyForRewrapping(call)
    let warnings = try key.record.checkBindings(of: call, using: .context)
    var results = BatchResults(reserving: items.count)
    for item in items {
      results.add(item.reference) { writer throws(OperationError) in
        let (ciphertext, version) = try rewrapped(item, with: key)
        writer.name("ciphertext")
        writer.string(ciphertext)
        writer.name("key_version")
        writer.int(version)
      }
    }
    return results.lenientReply().warningInHeaders(warnings)
  }

  private func keyForRewrapping(_ call: Call) throws -> LoadedKey {
    guard let key = try load(call.capture("name")) else { throw EngineError.invalid("encryption key not found") }
    return key
  }

  private static let missingCiphertext = OperationError("missing ciphertext to decrypt")

  /// The endpoint has no field for associated data, so ciphertexts with associated data fail.
  private func rewrapped(_ item: Item, with key: LoadedKey) throws(OperationError) -> (
    ciphertext: String, version: Int64
  ) {
    if item.ciphertext.isEmpty { throw Self.missingCiphertext }
    var options = EncryptionOptions(
      context: try Base64Input.decode(item.context), nonce: try Base64Input.decode(item.nonce), version: item.version)
    func setPadding(_ name: String, _ field: Field<String>) throws(OperationError) {
      options.padding =
        name.isEmpty ? .oaep(.sha256) : try .named(name, key.type, fieldName: "'[\(item.index)].\(field.name)'")
    }
    try setPadding(item.decryptPadding, EncryptionFields.decryptPadding)
    let plaintext = try key.decrypt(item.ciphertext, options)
    try setPadding(item.encryptPadding, EncryptionFields.encryptPadding)
    return try key.encrypt(plaintext, options, random: context.random)
  }
}
