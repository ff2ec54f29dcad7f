internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let bytes = Field.int("bytes", "The number of random bytes.")
  static let format = Field.string("format", "`base64` or `hex`.")
  static let source = Field.string("source", "`platform`, `seal` or `all`. All use the generator of the system.")
  static let generator = Field.string("drbg", "auto or hmacdrbg. Both use the generator of the system.")
  static let urlBytes = Field.string("urlbytes", "The number of random bytes, or the source.")
  static let input = Field.string("input", "The bytes to hash, in base64.", secret: true)
  static let algorithm = Field.string("algorithm", "The hash function, such as sha2-256.")
  static let urlAlgorithm = Field.string("urlalgorithm", "The hash function, such as sha2-256.").olderName(
    of: "algorithm")
}

extension SystemEngine {
  static let toolRoutes: [Route<SystemEngine>] = [
    Route(
      "tools/random/", traits: .keepsConfiguration, fields: random, summary: "Random bytes",
      [.update: { try randomBytes($1) }]),
    Route(
      "tools/random/{urlbytes}", traits: .keepsConfiguration, fields: random, summary: "Random bytes",
      [.update: { try randomBytes($1) }]),
    Route(
      "tools/random/{source}/{urlbytes}", traits: .keepsConfiguration, fields: random, summary: "Random bytes",
      [.update: { try randomBytes($1) }]),
    Route(
      "tools/hash/", traits: [.keepsConfiguration, .pureUpdates], fields: hash, summary: "A digest of the input",
      [.update: { try digest($1) }]),
    Route(
      "tools/hash/{urlalgorithm}", traits: [.keepsConfiguration, .pureUpdates], fields: hash,
      summary: "A digest of the input",
      [.update: { try digest($1) }]),
  ]

  private static let random = [
    Fields.bytes.description, Fields.format.description, Fields.source.description, Fields.urlBytes.description,
    Fields.generator.description,
  ]
  private static let hash = [
    Fields.input.description, Fields.algorithm.description, Fields.urlAlgorithm.description,
    Fields.format.description,
  ]
  private static let maximumBytes: Int64 = 10_485_760

  private static func randomBytes(_ call: Call) throws -> Reply {
    var source = try call[Fields.source] ?? ""
    var count = try call[Fields.bytes] ?? 32
    let text = call.capture("urlbytes")
    if !text.isEmpty {
      if let number = Int64(text) {
        count = number
      } else if source.isEmpty {
        source = text
      } else {
        throw EngineError.invalid("error parsing url-set byte count: strconv.Atoi: parsing \"\(text)\": invalid syntax")
      }
    }
    guard ["", "platform", "seal", "all"].contains(source) else {
      throw EngineError.invalid(
        "unsupported entropy source \"\(source)\"; must be \"platform\" or \"seal\", or \"all\"")
    }
    guard count >= 1 else { throw EngineError.invalid("\"bytes\" cannot be less than 1") }
    guard count <= maximumBytes else { throw EngineError.invalid("\"bytes\" must be less than \(maximumBytes)") }
    let format = try call[Fields.format] ?? "base64"
    let generator = try call[Fields.generator] ?? ""
    guard ["", "auto", "hmacdrbg"].contains(generator) else {
      throw EngineError.invalid("invalid setting for drbg, must absent, auto, or hmacdrbg")
    }
    let bytes = try call.active.state.random.bytes(Int(count))
    guard ["", "base64", "hex"].contains(format) else {
      throw EngineError.invalid("unsupported encoding format \"\(format)\"; must be \"hex\" or \"base64\"")
    }
    let warnings =
      source == "seal" ? ["no seal/entropy augmentation available, using platform entropy source"] : []
    return .data(
      ["random_bytes": .string(format == "hex" ? Hex.encode(bytes) : Base64.encode(bytes))], warnings: warnings)
  }

  private static func digest(_ call: Call) throws -> Reply {
    let text = try call[Fields.input] ?? ""
    let format = try call[Fields.format] ?? "hex"
    guard ["hex", "base64"].contains(format) else {
      throw EngineError.invalid("unsupported encoding format \(format); must be \"hex\" or \"base64\"")
    }
    let input: [UInt8]
    do { input = try Base64.decode(text) } catch {
      throw EngineError.invalid("unable to decode input as base64: illegal base64 data at input byte \(error.offset)")
    }
    let pathAlgorithm = call.capture("urlalgorithm")
    let name = try pathAlgorithm.isEmpty ? call[Fields.algorithm] ?? "sha2-256" : pathAlgorithm
    guard let function = HashFunction(rawValue: name), name != "sha1" else {
      throw EngineError.invalid("unsupported algorithm \(name)")
    }
    let sum = function.digest(of: input)
    return .data(["sum": .string(format == "hex" ? Hex.encode(sum) : Base64.encode(sum))])
  }
}
