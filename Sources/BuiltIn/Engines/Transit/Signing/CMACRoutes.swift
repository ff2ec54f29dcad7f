internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// AES-CMAC, which only keys of the CMAC types support.
extension TransitMount {
  enum CMACFields {
    static let length = Field.int(
      "mac_length", "The length of the CMAC: 1 to 16 bytes; the default is 16. Verifying needs the same.")
    static let urlLength = Field.string("url_mac_length", "The length of the CMAC in bytes, in the path.").olderName(
      of: "mac_length")
    static let input = Field.string("input", "The data to authenticate, in base64.")
  }

  static let cmacRoutes: [Route<TransitMount>] = ["", "/{url_mac_length}"].map { tail in
    Route(
      RoutePattern(stringLiteral: "cmac/{name}" + tail), otherNames: tail.isEmpty ? [] : ["cmac/{name}"],
      traits: .pureUpdates,
      fields: [
        Fields.name.description, CMACFields.urlLength.description, CMACFields.input.description,
        CMACFields.length.description,
        Fields.keyVersion.description, Fields.signingBatch.description,
      ],
      summary: "Create a CMAC",
      help:
        "For keys of type aes128-cmac, aes192-cmac and aes256-cmac. The mount must have extended_key_types enabled.",
      [.update: { mount, call in try mount.makeCMAC(call) }])
  }

  /// The requested length, from the path or the body.
  func cmacLength(_ call: Call, inPath: String) throws -> Int {
    var length = try call[CMACFields.length] ?? Int64(CMACKey.outputBytes)
    if !inPath.isEmpty {
      guard let number = Int64(inPath) else { throw EngineError.invalid("invalid mac_length \"\(inPath)\"") }
      length = number
    }
    guard (1...Int64(CMACKey.outputBytes)).contains(length) else {
      throw EngineError.invalid("mac_length must be between 1 and \(CMACKey.outputBytes)")
    }
    return Int(length)
  }

  private func makeCMAC(_ call: Call) throws -> Reply {
    let key = try load(call.capture("name"))
    // Without CMAC keys, the endpoint does not exist, as in Vault.
    guard hasExtendedTypes || key?.type.isCMAC == true else { throw EngineError.unsupportedPath }
    let length = try cmacLength(call, inPath: call.capture(CMACFields.urlLength.name))
    let version = try call[Fields.keyVersion] ?? 0
    let batch = try Batch.items(call, acceptingNumbers: true)
    if batch == nil && !call.has(CMACFields.input) { throw EngineError.invalid("missing input for CMAC") }
    guard let key else { throw EngineError.invalid("encryption key not found") }
    let warnings = try key.record.checkBindings(of: call, using: .none)
    func computeMAC(_ text: String) throws(OperationError) -> String {
      let input = try Base64Input.decode(text, "unable to decode input as base64: ")
      return try key.cmac(of: input, version: version, length: length)
    }
    guard let batch else {
      let text = try call[CMACFields.input] ?? ""
      let code = try asEngineError { () throws(OperationError) in try computeMAC(text) }
      return Reply.data(["cmac": .string(code)]).warningInHeaders(warnings)
    }
    var problems = BatchProblems()
    let items = batch.map { raw in
      (
        input: raw.has("input") ? raw.text("input", &problems) : nil,
        reference: raw.text(Fields.reference, &problems)
      )
    }
    try problems.check()
    var results = BatchResults(reserving: items.count)
    for item in items {
      results.add(item.reference) { writer throws(OperationError) in
        guard let input = item.input else { throw OperationError("missing input for CMAC") }
        let code = try computeMAC(input)
        writer.name("cmac")
        writer.string(code)
      }
    }
    return results.lenientReply().warningInHeaders(warnings)
  }
}

extension LoadedKey {
  private func checkCMAC() throws(OperationError) {
    if !type.isCMAC { throw OperationError("key type \(type.name) does not support CMAC") }
  }

  fileprivate func cmac(of input: [UInt8], version requested: Int64, length: Int) throws(OperationError) -> String {
    try checkCMAC()
    let number = try version(toUse: requested, for: "CMAC")
    return VersionedText(version: number, body: Base64.encode(try code(number, input)[..<length])).text
  }

  func verify(cmac: String, of input: [UInt8], length: Int) throws(OperationError) -> Bool {
    try checkCMAC()
    let parsed = try VersionedText(cmac, "invalid CMAC", noPrefix: "invalid CMAC to verify")
    let received = try Base64Input.decode(parsed.body, "unable to decode verification CMAC as base64: ")
    if parsed.version > record.latest { throw OperationError("invalid CMAC: version is too new") }
    if parsed.version < record.minDecryption {
      throw OperationError("cannot verify CMAC: version is too old (disallowed by policy)")
    }
    let expected = try code(parsed.version, input)[..<length]
    return expected.withUnsafeBytes { expected in received.withUnsafeBytes { constantTimeEqual(expected, $0) } }
  }

  private func code(_ number: Int64, _ input: [UInt8]) throws(OperationError) -> [UInt8] {
    let key = try cmacKey(number)
    do { return try key.authenticate(input) } catch { throw OperationError.unusableKey }
  }
}
