internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives

extension TransitMount {

  /// Returns a random key, encrypted and, if requested, also in plaintext. The server does not store it.
  func dataKey(_ call: Call) throws -> Reply {
    var options = EncryptionOptions(version: try call[Fields.keyVersion] ?? 0)
    options.context = try call.bytes(Fields.context)
    options.nonce = try call.bytes(Fields.nonce)
    let bits = try call[EncryptionFields.bits] ?? 256
    guard [128, 256, 512].contains(bits) else { throw EngineError.invalid("invalid bit length") }
    let kind = call.capture(EncryptionFields.kind.name)
    guard kind == "plaintext" || kind == "wrapped" else {
      throw EngineError.invalid("Invalid path, must be 'plaintext' or 'wrapped'")
    }
    guard let key = try load(call.capture("name")) else { throw EngineError.invalid("encryption key not found") }
    let warnings = try key.record.checkBindings(of: call, using: .context)
    if let padding = try call[Fields.paddingScheme] {
      options.padding = try asEngineError { () throws(OperationError) in
        try .named(padding, key.type, fieldName: "padding_scheme argument")
      }
    }
    let fresh = context.random.bytes(Int(bits) / 8)
    let (ciphertext, version) = try asEngineError { () throws(OperationError) in
      try key.encrypt(fresh, options, random: context.random)
    }
    var data: JSONObject = ["ciphertext": .string(ciphertext), "key_version": .int(version)]
    if kind == "plaintext" { data["plaintext"] = .string(Base64.encode(fresh)) }
    return Reply.data(data).warningInHeaders(warnings)
  }
}
