internal import Primitives

/// Who has read a secret, according to audit logs. Accessors are hashed there, so they only distinguish tokens.
struct SecretReaders {
  struct Reader {
    let hashedAccessor: String
    let displayName: String
    let isBatchToken: Bool
    var addresses: StringSet = []
    var reads = 0
    var last: Timestamp
  }

  /// The API paths that return the secret or its field names. They begin with the path of its namespace.
  let paths: StringSet
  /// When the leaked value was first written.
  let since: Timestamp
  /// The versions with the leaked value. Nil for all.
  let versions: [Int64]?
  /// Requests of this command, which do not count as reads by others.
  let ignoredRequests: StringSet
  /// By accessor. Batch tokens have none, and differ by entity and name.
  private var readers: [[ByteKey]: Reader] = [:]

  init(paths: StringSet, since: Timestamp, versions: [Int64]?, ignoredRequests: StringSet) {
    self.paths = paths
    self.since = since
    self.versions = versions
    self.ignoredRequests = ignoredRequests
  }

  /// Latest first.
  var all: [Reader] { readers.values.sorted { $0.last > $1.last } }

  mutating func add(_ read: SecretRead) {
    guard read.time >= since, paths.contains(read.path), !ignoredRequests.contains(read.requestID) else { return }
    // Without a version, the reader may know the leaked value.
    if let versions, let version = read.version, !versions.contains(version) { return }
    let accessor = read.hashedAccessor
    let key = (accessor.isEmpty ? [accessor, read.entityID, read.displayName] : [accessor]).map(ByteKey.init)
    var reader =
      readers[key]
      ?? Reader(
        hashedAccessor: accessor, displayName: read.person, isBatchToken: read.isOfBatchToken || accessor.isEmpty,
        last: read.time)
    reader.reads += 1
    reader.last = max(reader.last, read.time)
    reader.addresses.insert(read.address)
    readers[key] = reader
  }
}
