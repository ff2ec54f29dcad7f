internal import EngineAPI
internal import JSONText
internal import Primitives

/// The fields that several routes share, and their limits.
enum IdentityFields {
  static let id = Field.string("id", "The ID of the entity, group or alias, which the server chose.")
  static let name = Field.string(
    "name",
    """
    The name of the entity or group. For an alias: the name by which the auth method knows the user or group. \
    Ann and ann are one alias.
    """)
  static let metadata = Field.keyValues(
    "metadata",
    """
    Custom key/value pairs: at most 64, with keys of up to 128 bytes and values of up to 512. Keys consist of \
    letters, digits and `=/+_-`, and cannot begin with `vault-`.
    """)
  static let policies = Field.commaStrings(
    "policies", "The policies for the tokens of the entity or of the group's members.")
  static let canonicalID = Field.string("canonical_id", "The entity or group that the alias belongs to.")
  static let entityID = Field.string("entity_id", "The old name of `canonical_id`.", deprecated: true).olderName(
    of: "canonical_id")
  static let mountAccessor = Field.string("mount_accessor", "The accessor of the auth method.")
  static let externalID = Field.string("external_id", "The id of the alias in the external service.")
  static let issuer = Field.string("issuer", "The issuer of `external_id`.")
  static let customMetadata = Field.keyValues("custom_metadata", "Custom key/value pairs that logins do not change.")

  private static let maxPairs = 64
  private static let maxKeyBytes = 128
  private static let maxValueBytes = 512
  /// The prefix of reserved metadata keys.
  private static let reservedPrefix = "vault-"

  /// The validated metadata of an entity or group.
  static func metadata(_ call: Call, of kind: String) throws(EngineError) -> StringMap<String>? {
    guard let map = try call[metadata] else { return nil }
    func refused(_ reason: String) -> EngineError { .list(status: 400, ["invalid \(kind) metadata: \(reason)"]) }
    guard map.count <= maxPairs else {
      throw refused("metadata cannot contain more than \(maxPairs) key/value pairs")
    }
    for (key, value) in map.sorted(by: { $0.key < $1.key }) {
      guard let reason = validationError(key, value) else { continue }
      throw refused("failed to load metadata pair (\"\(key)\", \"\(value)\"): \(reason)")
    }
    return map
  }

  private static func validationError(_ key: String, _ value: String) -> String? {
    if key.isEmpty { return "key cannot be blank" }
    let isPlain = key.utf8.allSatisfy { c in
      c.isASCIIAlphanumeric || "=/+_-".utf8.contains(c)
    }
    if !isPlain { return "key contains invalid characters" }
    if key.utf8.count > maxKeyBytes { return "key is too long (limit: \(maxKeyBytes) characters)" }
    if key.hasPrefix(reservedPrefix) { return "key prefix \"\(reservedPrefix)\" is reserved for internal use" }
    return value.utf8.count > maxValueBytes ? "value is too long (limit: \(maxValueBytes) characters)" : nil
  }

  /// The validated custom metadata of an alias.
  /// - Throws: an error that lists all violations.
  static func customMetadata(_ call: Call) throws(EngineError) -> StringMap<String>? {
    guard let map = try call[customMetadata] else { return nil }
    var found: [String] = []
    if map.count > maxPairs {
      found = ["payload must contain at most \(maxPairs) keys, provided \(map.count)"]
    } else {
      for (key, value) in map.sorted(by: { $0.key < $1.key }) {
        if !(1...maxKeyBytes).contains(key.utf8.count) {
          found.append("length of key \"\(key)\" is \(key.utf8.count) but must be 0 < len(key) <= \(maxKeyBytes)")
        }
        if !(1...maxValueBytes).contains(value.utf8.count) {
          found.append(
            "length of value for key \"\(key)\" is \(value.utf8.count) but must be 0 < len(value) <= \(maxValueBytes)")
        }
      }
    }
    guard found.isEmpty else { throw .list(status: 400, found.map { "custom_metadata validation failed: " + $0 }) }
    return map
  }

  /// The policies, sorted and in their original case, because configuration tools compare them with what they wrote.
  /// Policies are looked up without regard to case.
  /// - Throws: if the list contains `root`.
  static func policies(_ call: Call) throws(EngineError) -> [String]? {
    guard let names = try call[policies] else { return nil }
    guard !names.contains(where: { $0.lowercased() == "root" }) else { throw .invalid("policies cannot contain root") }
    return StringSet(names.filter { !$0.isEmpty }).sorted()
  }
}
