internal import JSONText
package import Primitives

/// The name of an entity or group in an auth method.
package struct Alias: Sendable, Equatable {
  package let id: String
  /// The entity or group to which it belongs.
  package var canonicalID: String
  package var mountAccessor: String
  package var name: String
  /// Set by the auth method at each login.
  package var metadata: StringMap<String>?
  /// Set by operators.
  package var customMetadata: StringMap<String>?
  /// The alias's id in an external service, and the issuer of this id. They are set when the alias is created.
  package var externalID = ""
  package var issuer = ""
  /// Whether its mount is local to the cluster.
  package var local: Bool
  package var mergedFrom: [String]?
  package var created: Timestamp
  package var updated: Timestamp

  package init(
    id: String, canonicalID: String, mountAccessor: String, name: String, local: Bool = false, now: Timestamp
  ) {
    self.id = id
    self.canonicalID = canonicalID
    self.mountAccessor = mountAccessor
    self.name = name
    self.local = local
    created = now
    updated = now
  }
}

/// The key to find the alias of a login. Names are compared without regard to case, but an alias keeps its original
/// spelling.
struct AliasKey: Hashable, Sendable {
  let mountAccessor: String
  private let foldedName: String

  init(mountAccessor: String, name: String) {
    self.mountAccessor = mountAccessor
    foldedName = Self.folded(name)
  }

  private static func folded(_ name: String) -> String {
    guard name.containsByte(where: { $0 >= 0x80 || (0x41...0x5A).contains($0) }) else { return name }
    // In lower case, the Kelvin sign is a `k`. It would give one user the entity of another.
    return name.unicodeScalars.split(separator: "\u{212A}", omittingEmptySubsequences: false)
      .map { String($0).lowercased() }.joined(separator: "\u{212A}")
  }
}

extension Alias {
  var key: AliasKey { AliasKey(mountAccessor: mountAccessor, name: name) }

  /// Whether a login with this name at this mount belongs to the alias.
  package func isFor(mountAccessor: String, name: String) -> Bool {
    self.mountAccessor == mountAccessor
      && (self.name == name || key == AliasKey(mountAccessor: mountAccessor, name: name))
  }

  var record: JSONValue {
    var object: JSONObject = [
      "id": .string(id), "canonical_id": .string(canonicalID), "accessor": .string(mountAccessor),
      "name": .string(name), "local": .bool(local), "created": .int(created.nanoseconds),
      "updated": .int(updated.nanoseconds),
    ]
    if !externalID.isEmpty { object["external_id"] = .string(externalID) }
    if !issuer.isEmpty { object["issuer"] = .string(issuer) }
    if let metadata { object["metadata"] = StringMapCoding.json(metadata) }
    if let customMetadata { object["custom"] = StringMapCoding.json(customMetadata) }
    if let mergedFrom { object["merged"] = .strings(mergedFrom) }
    return .object(object)
  }

  init?(record: JSONValue) {
    guard let id = record["id"]?.stringValue, let canonicalID = record["canonical_id"]?.stringValue,
      let accessor = record["accessor"]?.stringValue, let name = record["name"]?.stringValue
    else { return nil }
    self.init(
      id: id, canonicalID: canonicalID, mountAccessor: accessor, name: name,
      now: Timestamp(nanoseconds: record["created"]?.int64Value ?? 0))
    updated = Timestamp(nanoseconds: record["updated"]?.int64Value ?? 0)
    externalID = record["external_id"]?.stringValue ?? ""
    issuer = record["issuer"]?.stringValue ?? ""
    local = record["local"]?.boolValue ?? false
    metadata = StringMapCoding.read(record["metadata"])
    customMetadata = StringMapCoding.read(record["custom"])
    mergedFrom = record["merged"]?.arrayValue?.compactMap(\.stringValue)
  }
}

/// Converts maps of strings to and from JSON.
enum StringMapCoding {
  static func json(_ map: StringMap<String>) -> JSONValue {
    .object(JSONObject(members: map.sorted { $0.key < $1.key }.map { .init(name: $0.key, value: .string($0.value)) }))
  }

  static func read(_ value: JSONValue?) -> StringMap<String>? {
    guard let object = value?.objectValue else { return nil }
    return StringMap(
      object.members.map { ($0.name, $0.value.stringValue ?? "") }, uniquingKeysWith: { _, last in last })
  }
}
