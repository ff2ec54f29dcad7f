internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The stored record of a SecretID. Its storage key contains a digest of the SecretID, which itself is not stored.
struct SecretID {
  static let damaged = StoreError.damaged("a SecretID's record cannot be read: create another SecretID")

  let accessor: String
  /// The remaining number of uses; 0 means no limit. The last use deletes the record.
  var usesLeft: Int64
  /// Zero if the SecretID does not expire.
  let ttl: TimeSpan
  /// The TTL of the request, which a lookup shows. The mount's maximum TTL can make `ttl` shorter.
  let requestedTTL: TimeSpan
  let created: Timestamp
  var updated: Timestamp
  let metadata: StringMap<String>
  let blocks: [String]
  let tokenBlocks: [String]

  init(
    accessor: String, usesLeft: Int64, ttl: TimeSpan, requestedTTL: TimeSpan, created: Timestamp,
    metadata: StringMap<String>,
    blocks: [String], tokenBlocks: [String]
  ) {
    self.accessor = accessor
    self.usesLeft = usesLeft
    self.ttl = ttl
    self.requestedTTL = requestedTTL
    self.created = created
    updated = created
    self.metadata = metadata
    self.blocks = blocks
    self.tokenBlocks = tokenBlocks
  }

  var expires: Timestamp? { ttl > .zero ? created + ttl : nil }
  /// Also true for one that was created while the clock was ahead, because it would outlast its TTL by as much.
  func isExpired(at now: Timestamp) -> Bool { expires.map { $0 <= now || created > now + .hours(1) } ?? false }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited),
      let accessor = record["accessor"]?.stringValue, let uses = record["uses"]?.int64Value,
      let ttl = record["ttl"]?.int64Value, let created = record["created"]?.int64Value,
      let updated = record["updated"]?.int64Value, let metadata = record["metadata"]?.objectValue,
      let blocks = record["cidr_list"]?.arrayValue, let tokenBlocks = record["token_bound_cidrs"]?.arrayValue
    else { throw Self.damaged }
    self.init(
      accessor: accessor, usesLeft: uses, ttl: TimeSpan(nanoseconds: ttl),
      requestedTTL: TimeSpan(nanoseconds: record["wanted_ttl"]?.int64Value ?? ttl),
      created: Timestamp(nanoseconds: created),
      metadata: StringMap(metadata.members.map { ($0.name, $0.value.stringValue ?? "") }) { _, last in last },
      blocks: blocks.compactMap(\.stringValue), tokenBlocks: tokenBlocks.compactMap(\.stringValue))
    self.updated = Timestamp(nanoseconds: updated)
  }

  private var metadataJSON: JSONValue {
    .object(JSONObject(metadata.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) }))
  }

  var encoded: [UInt8] {
    var record: JSONObject = [
      "accessor": .string(accessor), "uses": .int(usesLeft), "ttl": .int(ttl.nanoseconds),
      "created": .int(created.nanoseconds), "updated": .int(updated.nanoseconds), "metadata": metadataJSON,
      "cidr_list": .strings(blocks), "token_bound_cidrs": .strings(tokenBlocks),
    ]
    if requestedTTL != ttl { record["wanted_ttl"] = .int(requestedTTL.nanoseconds) }
    return JSONText(record).bytes
  }

  /// The response to a lookup. The expiration time is in the year 1 if the SecretID does not expire.
  var responseFields: JSONObject {
    [
      "cidr_list": .strings(blocks),
      "creation_time": .string(created.rfc3339),
      "expiration_time": .string(expires?.rfc3339 ?? "0001-01-01T00:00:00Z"),
      "last_updated_time": .string(updated.rfc3339),
      "metadata": metadataJSON,
      "secret_id_accessor": .string(accessor),
      "secret_id_num_uses": .int(usesLeft),
      "secret_id_ttl": .int(requestedTTL.seconds),
      "token_bound_cidrs": .strings(tokenBlocks),
    ]
  }
}

/// Parses metadata from a string: a JSON object, or `name=value` pairs with commas between them. Both can be encoded in
/// base64.
enum MetadataText {
  static func parse(_ text: String) throws(EngineError) -> StringMap<String> {
    if text.isEmpty { return [:] }
    var text = text
    if let bytes = try? Base64.decode(text), let decoded = String(validating: bytes, as: UTF8.self) { text = decoded }
    if let texts = object(text) { return texts }
    var texts: StringMap<String> = [:]
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      guard let equals = part.firstIndex(of: "="), equals != part.startIndex else {
        throw .invalid("failed to parse metadata: failed to parse the input: invalid <key,value> format")
      }
      texts[part[..<equals].trimmingWhitespace()] = part[part.utf8.index(after: equals)...].trimmingWhitespace()
    }
    return texts
  }

  private static func object(_ text: String) -> StringMap<String>? {
    guard let object = (try? JSONParser.parse(text))?.objectValue else { return nil }
    var texts: StringMap<String> = [:]
    for member in object.members {
      guard let value = member.value.stringValue else { return nil }
      texts[member.name] = value
    }
    return texts
  }
}
