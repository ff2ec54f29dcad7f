internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives

extension TransitMount {
  enum SignatureFields {
    static let input = Field.string("input", "The data to sign or verify, in base64.")
    static let hash = Field.string(
      "hash_algorithm", "sha1, sha2-224, sha2-256, sha2-384, sha2-512, sha3-224 to sha3-512 or none.")
    static let algorithm = Field.string("algorithm", "The hash of an HMAC.").olderName(of: "hash_algorithm")
    static let urlAlgorithm = Field.string("urlalgorithm", "The hash, in the path.").olderName(of: "hash_algorithm")
    static let signatureAlgorithm = Field.string("signature_algorithm", "pss or pkcs1v15, for RSA keys.")
    static let marshaling = Field.string("marshaling_algorithm", "asn1, or jws for JWTs.")
    static let salt = Field.string("salt_length", "auto, hash or a number of bytes, for pss.")
    static let prehashed = Field.bool(
      "prehashed", "Whether the input is a digest. Otherwise, ECDSA and RSA hash it with `hash_algorithm`.")
    static let signatureContext = Field.string("signature_context", "For Ed25519 variants that are not supported.")
    static let signature = Field.string("signature", "A signature from `sign`.")
    static let hmac = Field.string("hmac", "An HMAC from `hmac`.")
    static let cmac = Field.string("cmac", "A CMAC from `cmac`.")
  }

  private static let signFields = [
    Fields.name.description, SignatureFields.urlAlgorithm.description, SignatureFields.input.description,
    Fields.context.description,
    SignatureFields.hash.description, SignatureFields.algorithm.description, Fields.keyVersion.description,
    SignatureFields.prehashed.description,
    SignatureFields.signatureAlgorithm.description, SignatureFields.marshaling.description,
    SignatureFields.salt.description,
    SignatureFields.signatureContext.description, Fields.signingBatch.description,
  ]
  private static let verifyFields = [
    Fields.name.description, SignatureFields.urlAlgorithm.description, SignatureFields.input.description,
    SignatureFields.signature.description,
    SignatureFields.hmac.description, SignatureFields.cmac.description, Fields.context.description,
    SignatureFields.hash.description,
    SignatureFields.algorithm.description, SignatureFields.prehashed.description,
    SignatureFields.signatureAlgorithm.description,
    SignatureFields.marshaling.description, SignatureFields.salt.description,
    SignatureFields.signatureContext.description,
    CMACFields.length.description, Fields.signingBatch.description,
  ]
  private static let hmacFields = [
    Fields.name.description, SignatureFields.urlAlgorithm.description, SignatureFields.input.description,
    SignatureFields.algorithm.description,
    Fields.keyVersion.description, Fields.signingBatch.description,
  ]

  static let signatureRoutes: [Route<TransitMount>] = ["", "/{urlalgorithm}"].flatMap { tail in
    [
      Route(
        RoutePattern(stringLiteral: "sign/{name}" + tail), otherNames: tail.isEmpty ? [] : ["sign/{name}"],
        traits: .pureUpdates, fields: signFields,
        summary: "Sign data",
        otherPaths: { _, call in try pathsWithAlgorithm(call, in: SignatureFields.hash) },
        [.update: { mount, call in try mount.sign(call) }]),
      Route(
        RoutePattern(stringLiteral: "verify/{name}" + tail), otherNames: tail.isEmpty ? [] : ["verify/{name}"],
        traits: .pureUpdates, fields: verifyFields,
        summary: "Verify a signature, HMAC or CMAC",
        otherPaths: { _, call in try pathsWithAlgorithm(call, in: SignatureFields.hash) },
        [.update: { mount, call in try mount.verify(call) }]),
      Route(
        RoutePattern(stringLiteral: "hmac/{name}" + tail), otherNames: tail.isEmpty ? [] : ["hmac/{name}"],
        traits: .pureUpdates, fields: hmacFields,
        summary: "Create an HMAC",
        otherPaths: { _, call in try pathsWithAlgorithm(call, in: SignatureFields.algorithm) },
        [.update: { mount, call in try mount.authenticate(call) }]),
    ]
  }

  /// The paths that name the hash which the body selects.
  /// - Parameter field: the one without which the default can apply.
  private static func pathsWithAlgorithm(_ call: Call, in field: Field<String>) throws -> [String] {
    if call.captures[SignatureFields.urlAlgorithm.name] != nil { return [] }
    func path(_ hash: String) -> String { call.path + "/" + hash }
    let named: [String] = try [SignatureFields.hash, SignatureFields.algorithm].compactMap { try call[$0] }.map(path)
    guard try (call[field] ?? "").isEmpty else { return named }
    return try named + call.withFactors([path(HashFunction.sha256.rawValue)])
  }

  // MARK: Signing

  private func sign(_ call: Call) throws -> Reply {
    let options = try signatureOptions(call)
    let version = try call[Fields.keyVersion] ?? 0
    let batch = try Batch.items(call, acceptingNumbers: true)
    guard let key = try load(call.capture("name")) else { throw EngineError.invalid("signing key not found") }
    try checkSigning(key)
    let warnings = try key.record.checkBindings(of: call, using: .context)
    guard let batch else {
      let input = try call[SignatureFields.input] ?? ""
      let contextText = try call[Fields.context] ?? ""
      let result = try asEngineError { () throws(OperationError) in
        let input = try Base64Input.decode(input, "unable to decode input: ")
        let context = try Base64Input.decode(contextText, named: Fields.context.name)
        return try key.sign(input, version: version, context: context, options)
      }
      var data: JSONObject = ["signature": .string(result.signature), "key_version": .int(result.version)]
      if let publicKey = result.publicKey { data["public_key"] = .string(Base64.encode(publicKey)) }
      return Reply.data(data).warningInHeaders(warnings)
    }
    let items = try readItems(batch)
    var results = BatchResults(reserving: items.count)
    for item in items {
      results.add(
        item.reference,
        failed: { writer in
          writer.name("key_version")
          writer.int(0)
        },
        { writer throws(OperationError) in
          guard let text = item.input else { throw OperationError("missing input") }
          let input = try Base64Input.decode(text, "unable to decode input: ")
          let context = try Base64Input.decode(item.context, named: Fields.context.name)
          let result = try key.sign(input, version: version, context: context, options)
          writer.name("signature")
          writer.string(result.signature)
          writer.name("key_version")
          writer.int(result.version)
          if let publicKey = result.publicKey {
            writer.name("publickey")
            writer.string(Base64.encode(publicKey))
          }
        })
    }
    return results.lenientReply().warningInHeaders(warnings)
  }

  private struct Item {
    /// Nil if the item has none.
    var input: String?
    var context: String
    var reference: String
  }

  private func readItems(_ batch: [BatchItem]) throws -> [Item] {
    var problems = BatchProblems()
    let items = batch.map { raw in
      Item(
        input: raw.has("input") ? raw.text("input", &problems) : nil, context: raw.text("context", &problems),
        reference: raw.text(Fields.reference, &problems))
    }
    try problems.check()
    return items
  }

  func checkSigning(_ key: LoadedKey) throws {
    if !key.type.supportsSigning {
      throw EngineError.invalid("key type \(key.type.name) does not support signing")
    }
  }

  func signatureOptions(_ call: Call) throws -> SignatureOptions {
    var options = SignatureOptions()
    options.isPrehashed = try call[SignatureFields.prehashed] ?? false
    options.padding = try call[SignatureFields.signatureAlgorithm] ?? options.padding
    options.hasSignatureContext = try !(call[SignatureFields.signatureContext] ?? "").isEmpty
    var name = call.capture(SignatureFields.urlAlgorithm.name)
    // The deprecated field `algorithm` applies only if `hash_algorithm` is present and empty.
    if name.isEmpty { name = try call[SignatureFields.hash] ?? HashFunction.sha256.rawValue }
    if name.isEmpty { name = try call[SignatureFields.algorithm] ?? "" }
    if name.isEmpty { name = HashFunction.sha256.rawValue }
    if name == "none" {
      guard options.isPrehashed, options.padding == "pkcs1v15" else {
        throw EngineError.invalid("hash_algorithm=none requires both prehashed=true and signature_algorithm=pkcs1v15")
      }
      options.hash = nil
    } else {
      guard let hash = HashFunction(rawValue: name) else {
        throw EngineError.invalid("invalid hash algorithm \"\(name)\"")
      }
      options.hash = hash
    }
    let marshaling = try call[SignatureFields.marshaling] ?? SignatureOptions.Marshaling.asn1.rawValue
    guard let parsed = SignatureOptions.Marshaling(rawValue: marshaling) else {
      throw EngineError.invalid("invalid marshaling type \"\(marshaling)\"")
    }
    options.marshaling = parsed
    options.salt = try Self.saltLength(try call[SignatureFields.salt] ?? "auto")
    return options
  }

  private static func saltLength(_ text: String) throws -> AsymmetricKey.SaltLength {
    switch text.lowercased() {
    case "auto", "0": return .automatic
    case "hash", "-1": return .hash
    default:
      guard let count = Int(text) else {
        throw EngineError.invalid("salt length neither 'auto', 'hash', nor an int: \(text)")
      }
      if count < 0 { throw EngineError.invalid("salt length is invalid: \(count)") }
      return .bytes(count)
    }
  }

  // MARK: HMAC

  /// - Parameter reading: the fields that can contain the hash. The first that is not empty applies.
  func macHash(_ call: Call, reading fields: [Field<String>]) throws -> HashFunction {
    var name = call.capture(SignatureFields.urlAlgorithm.name)
    for field in fields where name.isEmpty { name = try call[field] ?? "" }
    if name.isEmpty { return .sha256 }
    guard let hash = HashFunction(rawValue: name) else {
      // Vault's message ends with this byte, and clients match it.
      throw EngineError.invalid("unsupported algorithm '\\x00'")
    }
    return hash
  }

  private func authenticate(_ call: Call) throws -> Reply {
    let hash = try macHash(call, reading: [SignatureFields.algorithm])
    let version = try call[Fields.keyVersion] ?? 0
    let batch = try Batch.items(call, acceptingNumbers: true)
    if batch == nil && !call.has(SignatureFields.input) { throw EngineError.invalid("missing input for HMAC") }
    guard let key = try load(call.capture("name")) else { throw EngineError.invalid("encryption key not found") }
    let warnings = try key.record.checkBindings(of: call, using: .none)
    func computeHMAC(_ text: String) throws(OperationError) -> String {
      let input = try Base64Input.decode(text, "unable to decode input as base64: ")
      return try key.authenticate(input, version: version, hash)
    }
    guard let batch else {
      let text = try call[SignatureFields.input] ?? ""
      let code = try asEngineError { () throws(OperationError) in try computeHMAC(text) }
      return Reply.data(["hmac": .string(code)]).warningInHeaders(warnings)
    }
    let items = try readItems(batch)
    var results = BatchResults(reserving: items.count)
    for item in items {
      let invalid = { (writer: inout JSONWriter) in
        writer.name("valid")
        writer.bool(false)
      }
      results.add(item.reference, failed: invalid) { writer throws(OperationError) in
        guard let input = item.input else { throw OperationError("missing input for HMAC") }
        let code = try computeHMAC(input)
        writer.name("hmac")
        writer.string(code)
        // Vault's results for `hmac` also have this member, because they share a type with the results of `verify`.
        invalid(&writer)
      }
    }
    return results.lenientReply().warningInHeaders(warnings)
  }
}
