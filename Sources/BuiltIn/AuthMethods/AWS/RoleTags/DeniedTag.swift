internal import EngineAPI
internal import Primitives

/// The stored record of a role tag that no machine can use any more.
struct DeniedTag: Record {
  static let folder = "roletag-denylist/"

  /// The alphabet for URLs has no slash, which would separate folders.
  static func key(_ tag: String) -> String { folder + Base64.encode(Array(tag.utf8), alphabet: .url, padded: false) }

  static func tag(named name: String) -> String? {
    (try? Base64.decode(name, alphabet: .url, padded: false)).flatMap { String(validating: $0, as: UTF8.self) }
  }

  var created: Timestamp = Timestamp(seconds: 0)
  /// Nobody can have the tag after this.
  var expires: Timestamp = Timestamp(seconds: 0)

  static let schema: RecordSchema<Self> = RecordSchema("a denied role tag", times: .rfc3339) { tag in
    tag.state(\.created, "created").essential().shown(as: "creation_time")
    tag.state(\.expires, "expires").essential().shown(as: "expiration_time")
  }
}
