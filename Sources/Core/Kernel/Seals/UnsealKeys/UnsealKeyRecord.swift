internal import JSONText
internal import Primitives
internal import StorageAPI

/// The record of an additional set of unseal keys. The barrier encrypts it.
struct UnsealKeyRecord: Sendable {
  var shares: ShareConfiguration
  var publicKey: [UInt8]
  var privateKey: [UInt8]
  var tags: ShareTags
  /// When a pending set becomes active; nil for an active set. Until then the root key is not wrapped for the set, so
  /// its shares cannot unseal anything.
  var countsFrom: Timestamp?

  var bytes: [UInt8] {
    var record: JSONObject = [
      "shares": .int(shares.shares), "threshold": .int(shares.threshold),
      "public_key": .string(Base64.encode(publicKey)), "private_key": .string(Base64.encode(privateKey)),
      "share_tags": tags.json,
    ]
    if let countsFrom { record["counts_from"] = .int(countsFrom.nanoseconds) }
    return JSONText(record).bytes
  }

  init(shares: ShareConfiguration, pair: UnsealKeyPair, tags: ShareTags, countsFrom: Timestamp?) {
    self.shares = shares
    publicKey = pair.publicKey
    privateKey = pair.privateKey
    self.tags = tags
    self.countsFrom = countsFrom
  }

  init(bytes: [UInt8]) throws {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let shares = ShareConfiguration(record),
      let publicKey = record["public_key"]?.stringValue.flatMap({ try? Base64.decode($0) }),
      let privateKey = record["private_key"]?.stringValue.flatMap({ try? Base64.decode($0) }),
      let tags = ShareTags(json: record["share_tags"])
    else { throw StoreError.damaged("a set of unseal keys cannot be read: remove it and add another") }
    self.shares = shares
    self.publicKey = publicKey
    self.privateKey = privateKey
    self.tags = tags
    countsFrom = record["counts_from"]?.int64Value.map { Timestamp(nanoseconds: $0) }
  }
}
