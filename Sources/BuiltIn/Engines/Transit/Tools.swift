internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives

/// Random bytes and digests. These endpoints use no key.
extension TransitMount {
  private enum ToolFields {
    static let bytes = Field.int("bytes", "The number of random bytes.")
    static let generator = Field.string("drbg", "auto or hmacdrbg; both use the random generator of the system.")
    static let format = Field.string("format", "base64 or hex.")
    static let source = Field.string("source", "platform, seal or all, then the number of bytes; both in the path.")
    static let urlBytes = Field.string("urlbytes", "The number of random bytes, or the source, in the path.")
    static let input = Field.string("input", "The data to hash, in base64.")
    static let algorithm = Field.string("algorithm", "The hash function, such as sha2-256.")
    static let urlAlgorithm = Field.string("urlalgorithm", "The hash function, in the path.").olderName(of: "algorithm")
  }

  static let toolRoutes: [Route<TransitMount>] = [
    Route(
      "random/{source...?}", otherNames: ["random"], traits: .pureUpdates,
      fields: [
        ToolFields.source.description, ToolFields.urlBytes.description, ToolFields.bytes.description,
        ToolFields.format.description,
        ToolFields.generator.description,
      ],
      summary: "Random bytes", [.update: { mount, call in try mount.random(call) }]),
    Route(
      "hash/", traits: .pureUpdates,
      fields: [ToolFields.input.description, ToolFields.algorithm.description, ToolFields.format.description],
      summary: "A digest of the input", [.update: { mount, call in try mount.digest(call) }]),
    Route(
      "hash/{urlalgorithm}", otherNames: ["hash"], traits: .pureUpdates,
      fields: [
        ToolFields.urlAlgorithm.description, ToolFields.input.description, ToolFields.algorithm.description,
        ToolFields.format.description,
      ],
      summary: "A digest of the input", [.update: { mount, call in try mount.digest(call) }]),
  ]

  private static let sources = ["platform", "seal", "all"]
  private static let maxBytes: Int64 = 10_485_760

  private func random(_ call: Call) throws -> Reply {
    let parts = call.capture("source").split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    var source = ""
    var number: String?
    switch parts.count {
    case 0: break
    case 1 where Self.sources.contains(parts[0]): source = parts[0]
    case 1 where parts[0].isEmpty: break
    case 1: number = parts[0]
    case 2:
      source = parts[0]
      number = parts[1]
    default: throw EngineError.unsupportedPath
    }
    var count = try call[ToolFields.bytes] ?? 32
    if let number {
      guard let parsed = Int64(number) else {
        throw EngineError.invalid(
          "error parsing url-set byte count: strconv.Atoi: parsing \"\(number)\": invalid syntax")
      }
      count = parsed
    }
    guard count >= 1 else { throw EngineError.invalid("\"bytes\" cannot be less than 1") }
    guard count <= Self.maxBytes else { throw EngineError.invalid("\"bytes\" should be less than \(Self.maxBytes)") }
    guard source.isEmpty || Self.sources.contains(source) else {
      throw EngineError.invalid(
        "unsupported entropy source \"\(source)\"; must be \"platform\" or \"seal\", or \"all\"")
    }
    let format = try call[ToolFields.format] ?? ""
    guard ["", "base64", "hex"].contains(format) else {
      throw EngineError.invalid("unsupported encoding format \"\(format)\"; must be \"hex\" or \"base64\"")
    }
    let generator = try call[ToolFields.generator] ?? ""
    guard ["", "auto", "hmacdrbg"].contains(generator) else {
      throw EngineError.invalid("invalid setting for drbg, must absent, auto, or hmacdrbg")
    }
    let bytes = context.random.bytes(Int(count))
    let warnings =
      source == "seal" ? ["no seal/entropy augmentation available, using platform entropy source"] : []
    return .data(
      ["random_bytes": .string(format == "hex" ? Hex.encode(bytes) : Base64.encode(bytes))], warnings: warnings)
  }

  private func digest(_ call: Call) throws -> Reply {
    guard call.has(ToolFields.input) else { throw EngineError.invalid("input missing") }
    let text = try call[ToolFields.input] ?? ""
    let format = try call[ToolFields.format] ?? "hex"
    guard ["hex", "base64"].contains(format) else {
      throw EngineError.invalid("unsupported encoding format \(format); must be \"hex\" or \"base64\"")
    }
    let input = try asEngineError { () throws(OperationError) in
      try Base64Input.decode(text, "unable to decode input as base64: ")
    }
    let inPath = call.capture(ToolFields.urlAlgorithm.name)
    let name = try inPath.isEmpty ? call[ToolFields.algorithm] ?? "sha2-256" : inPath
    // SHA-1 is supported only for HMACs and signatures.
    guard let function = HashFunction(rawValue: name), function != .sha1 else {
      throw EngineError.invalid("unsupported algorithm \(name)")
    }
    let sum = function.digest(of: input)
    return .data(["sum": .string(format == "hex" ? Hex.encode(sum) : Base64.encode(sum))])
  }
}
