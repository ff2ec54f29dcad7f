internal import Cryptography
import JSONText
import Primitives
import SecretMemory

/// Checks whether a single share belongs to a key. Contains an HMAC of each share, not the shares. The barrier encrypts
/// it.
struct ShareTags: Sendable {
  private let key: SecretBytes
  private let tags: [[UInt8]]

  init(_ shares: [SecretBytes], random: RandomSource) {
    key = SecretBytes(count: 32, fill: random.fill)
    let hmac = HMACKey(key)
    tags = shares.map { share in share.withBytes { hmac.authenticate($0) } }
  }

  func contains(_ share: SecretBytes) -> Bool { index(of: share) != nil }

  /// The tags, to remember a share without storing it.
  var texts: [String] { tags.map { Base64.encode($0) } }

  func index(of share: SecretBytes) -> Int? {
    let tag = share.withBytes { HMACKey(key).authenticate($0) }
    return tags.firstIndex { storedTag in
      storedTag.withUnsafeBytes { storedTag in tag.withUnsafeBytes { constantTimeEqual(storedTag, $0) } }
    }
  }

  var json: JSONValue {
    ["key": .string(key.withBytes { Base64.encode($0) }), "tags": .strings(tags.map { Base64.encode($0) })]
  }

  init?(json: JSONValue?) {
    guard let key = json?["key"]?.stringValue.flatMap({ try? Base64.decode($0) }),
      let tags = json?["tags"]?.arrayValue?.compactMap({ $0.stringValue.flatMap { try? Base64.decode($0) } })
    else { return nil }
    self.key = SecretBytes(copying: key)
    self.tags = tags
  }
}
