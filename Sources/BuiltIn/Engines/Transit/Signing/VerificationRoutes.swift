internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives

/// One endpoint that verifies signatures, HMACs and CMACs.
extension TransitMount {

  /// The field of an item that is verified. If an item has several of them, the first of this list is verified.
  private enum VerifiedField: String, CaseIterable { case signature, hmac, cmac }
  private typealias Check = (BatchItem) throws(OperationError) -> Bool

  func verify(_ call: Call) throws -> Reply {
    let batch = try Batch.items(call)
    let items = try batch ?? [singleItem(call)]
    let verifiedField = try Self.verifiedField(of: items, isBatch: batch != nil)
    let (key, check) = try verification(call, verifiedField)
    let warnings = try key.record.checkBindings(of: call, using: verifiedField == .signature ? .context : .none)
    if batch == nil, let item = items.first {
      let valid = try asEngineError { () throws(OperationError) in try check(item) }
      return Reply.data(["valid": .bool(valid)]).warningInHeaders(warnings)
    }
    var results = BatchResults(reserving: items.count)
    for item in items {
      results.add(
        item.reference,
        failed: { writer in
          writer.name("valid")
          writer.bool(false)
        },
        { writer throws(OperationError) in
          let valid = try check(item)
          writer.name("valid")
          writer.bool(valid)
        })
    }
    return results.lenientReply().warningInHeaders(warnings)
  }

  /// Converts a request without a batch to an item.
  private func singleItem(_ call: Call) throws -> BatchItem {
    var members: JSONObject = [
      SignatureFields.input.name: .string(try call[SignatureFields.input] ?? ""),
      Fields.context.name: .string(try call[Fields.context] ?? ""),
    ]
    for field in [SignatureFields.signature, SignatureFields.hmac, SignatureFields.cmac] where call.has(field) {
      members[field.name] = .string(try call[field] ?? "")
    }
    return BatchItem(index: 0, members: members)
  }

  /// The field that is verified. It must be the same in all items.
  private static func verifiedField(of items: [BatchItem], isBatch: Bool) throws -> VerifiedField {
    let verifiedFields = items.map { item in VerifiedField.allCases.first { item.has($0.rawValue) } }
    let present = Set(verifiedFields.compactMap { $0 })
    guard let verifiedField = present.first else {
      throw EngineError.invalid(
        isBatch
          ? "no batch_input elements have 'signature', 'hmac' or 'cmac'"
          : "missing one of 'signature', 'hmac' or 'cmac' arguments to verify")
    }
    if present.count > 1 {
      throw EngineError.invalid("elements of batch_input must all provide either 'signature', 'hmac' or 'cmac'")
    }
    if verifiedFields.contains(nil) {
      throw EngineError.invalid("some elements of batch_input are missing '\(verifiedField.rawValue)'")
    }
    return verifiedField
  }

  private func verification(_ call: Call, _ verifiedField: VerifiedField) throws -> (key: LoadedKey, check: Check) {
    let name = call.capture("name")
    switch verifiedField {
    case .signature:
      let options = try signatureOptions(call)
      guard let key = try load(name) else { throw EngineError.invalid("signature verification key not found") }
      try checkSigning(key)
      func check(_ item: BatchItem) throws(OperationError) -> Bool {
        let input = try Self.decoded(SignatureFields.input.name, of: item)
        let signature = try Self.text(verifiedField.rawValue, of: item)
        let context = try Self.decoded(Fields.context.name, of: item)
        return try key.verify(signature, of: input, context: context, options)
      }
      return (key, check)
    case .hmac:
      let hash = try macHash(call, reading: [SignatureFields.hash, SignatureFields.algorithm])
      guard let key = try load(name) else { throw EngineError.invalid("encryption key not found") }
      func check(_ item: BatchItem) throws(OperationError) -> Bool {
        let input = try Self.macInput(item)
        return try key.verify(hmac: try Self.text(verifiedField.rawValue, of: item), of: input, hash)
      }
      return (key, check)
    case .cmac:
      let length = try cmacLength(call, inPath: call.capture(SignatureFields.urlAlgorithm.name))
      guard let key = try load(name) else { throw EngineError.invalid("encryption key not found") }
      func check(_ item: BatchItem) throws(OperationError) -> Bool {
        let input = try Self.macInput(item)
        return try key.verify(cmac: try Self.text(verifiedField.rawValue, of: item), of: input, length: length)
      }
      return (key, check)
    }
  }

  private static func text(_ name: String, of item: BatchItem) throws(OperationError) -> String {
    do { return try item.coerced(name) } catch {
      throw OperationError("failed to parse item: failed to parse \(name) as a string: \(error.reason)")
    }
  }

  /// A field in base64; empty if it is absent.
  private static func decoded(_ name: String, of item: BatchItem) throws(OperationError) -> [UInt8] {
    try Base64Input.decode(try text(name, of: item), "failed to parse item: failed to parse \(name): ")
  }

  /// The input of an HMAC or CMAC.
  private static func macInput(_ item: BatchItem) throws(OperationError) -> [UInt8] {
    if !item.has(SignatureFields.input.name) { throw OperationError("missing input") }
    return try Base64Input.decode(try text(SignatureFields.input.name, of: item), "unable to decode input as base64: ")
  }
}
