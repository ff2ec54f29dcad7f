internal import JSONText
internal import Primitives
internal import StorageAPI

/// The stored record of a role tag that no machine can use any more.
struct DeniedTag: Sendable, Equatable {
  static let folder = "roletag-denylist/"

  /// The alphabet for URLs has no slash, which would separate folders.
  static func key(_ tag: String) -> String { folder + Base64.encode(Array(tag.utf8), alphabet: .url, padded: false) }

  static func tag(named name: String) -> String? {
    (try? Base64.decode(name, alphabet: .url, padded: false)).flatMap { String(validating: $0, as: UTF8.self) }
  }

  let created: Timestamp
  /// Nobody can have the tag after this.
  let expires: Timestamp

  init(created: Timestamp, expires: Timestamp) {
    self.created = created
    self.expires = expires
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes), let created = record["created"]?.stringValue,
      let expires = record["expires"]?.stringValue, let createdTime = Timestamp(rfc3339: created),
      let expiryTime = Timestamp(rfc3339: expires)
    else { throw StoreError.damaged("an entry of roletag-denylist cannot be read: write it again") }
    self.init(created: createdTime, expires: expiryTime)
  }

  var encoded: [UInt8] {
    JSONText(["created": .string(created.rfc3339), "expires": .string(expires.rfc3339)] as JSONObject).bytes
  }
}
