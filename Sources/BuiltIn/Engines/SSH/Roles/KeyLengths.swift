internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SSHKeys

/// The key types and key lengths that a role allows. Empty means all.
struct KeyLengths: RequestValue {
  private(set) var byType: StringMap<[Int64]> = [:]

  init(_ byType: StringMap<[Int64]> = [:]) { self.byType = byType }

  /// Parses the field: a map from key types to a length, a list of lengths, or a string of lengths with commas.
  init(field: JSONValue) throws(FieldMismatch) {
    var value = field
    if case .string(let text) = field {
      value = text.isEmpty ? .null : (try? JSONParser.parse(text)) ?? .null
      if value.isNull && !text.isEmpty { throw FieldMismatch("expected a map of key types to lengths") }
    }
    if value.isNull { return }
    guard let object = value.objectValue else { throw FieldMismatch("expected a map of key types to lengths") }
    for member in object.members {
      let lengths = try Coercion.ints(member.value)
      if lengths.contains(where: { $0 < 0 }) { throw FieldMismatch("a length cannot be negative") }
      byType[member.name] = lengths
    }
  }

  static func field(_ name: String, _ help: String) -> Field<KeyLengths> {
    Field(name, kind: .object, help: help) { (raw) throws(FieldMismatch) in try KeyLengths(field: raw) }
  }

  static func decoded(_ json: JSONValue, _ units: StoredUnits) -> KeyLengths? {
    StringMap<[Int64]>.decoded(json, units).map { KeyLengths($0) }
  }

  var shown: JSONValue { byType.shown }

  /// The reason for rejecting a key.
  enum Violation: Error {
    case type(String)
    case length(Int)

    /// The error if the request contains the key.
    var errorForSubmittedKey: EngineError {
      let reason =
        switch self {
        case .type(let name): "key of type \(name) is not allowed"
        case .length(let bits): "key is of an invalid size: \(bits)"
        }
      return .invalid("public_key failed to meet the key requirements: " + reason)
    }

    /// The error if the request asks for a generated key.
    var errorForGeneratedKey: EngineError {
      switch self {
      case .type: .invalid("provided key_type value not in allowed_user_key_types")
      case .length: .invalid("provided key_bits value not in list of role's allowed_user_key_types")
      }
    }
  }

  func check(_ algorithm: KeyAlgorithm, bits: Int) throws(Violation) {
    if byType.isEmpty { return }
    // The names of ECDSA and Ed25519 keys imply the length, so the list of lengths does not matter.
    if algorithm != .rsa, byType[algorithm.rawValue] != nil { return }
    let name = Self.name(algorithm)
    let names = [name, Self.alternativeName(algorithm)].compactMap { $0 }.filter { byType[$0] != nil }
    if names.isEmpty { throw .type(name) }
    if algorithm == .ed25519 || algorithm == .securityKeyEd25519 { return }
    guard names.contains(where: { byType[$0]?.contains(Int64(bits)) ?? false }) else {
      throw .length(bits)
    }
  }

  private static func name(_ algorithm: KeyAlgorithm) -> String {
    switch algorithm {
    case .rsa: "rsa"
    case .ecdsa256, .ecdsa384, .ecdsa521: "ecdsa"
    case .ed25519: "ed25519"
    case .securityKeyECDSA: "ecdsa-sk"
    case .securityKeyEd25519: "ed25519-sk"
    }
  }

  private static func alternativeName(_ algorithm: KeyAlgorithm) -> String? {
    switch algorithm {
    case .rsa: KeyAlgorithm.rsa.rawValue
    case .ecdsa256, .ecdsa384, .ecdsa521: "ec"
    default: nil
    }
  }
}
