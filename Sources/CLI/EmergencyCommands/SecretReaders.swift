internal import AuditSearch
internal import JSONText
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
  /// The time of the oldest entry. What happened before is unknown.
  private(set) var oldestEntry: Timestamp?

  init(paths: StringSet, since: Timestamp, versions: [Int64]?, ignoredRequests: StringSet) {
    self.paths = paths
    self.since = since
    self.versions = versions
    self.ignoredRequests = ignoredRequests
  }

  /// Latest first.
  var all: [Reader] { readers.values.sorted { $0.last > $1.last } }

  mutating func add(_ line: ArraySlice<UInt8>) {
    guard let entry = AuditEntry(line: line), let time = entry.time else { return }
    oldestEntry = min(oldestEntry ?? time, time)
    guard time >= since, entry.type == "response", entry.operation == "read", entry.error.isEmpty,
      paths.contains(entry.path), !ignoredRequests.contains(entry.requestID)
    else { return }
    // The request was pending. If it has run after an approval, that run has an entry of its own.
    if entry.json["request"]?["approval_id"] == .string(entry.requestID), entry.json["response"]?["wrap_info"] != nil {
      return
    }
    // A wrapped response does not say which version it has. Then the reader may know the leaked value.
    if let versions, let version = entry.json["response"]?["data"]?["metadata"]?["version"]?.int64Value,
      !versions.contains(version)
    {
      return
    }
    let accessor = entry.json["auth"]?["accessor"]?.stringValue ?? ""
    let key = (accessor.isEmpty ? [accessor, entry.entityID, entry.displayName] : [accessor]).map(ByteKey.init)
    var reader =
      readers[key]
      ?? Reader(
        hashedAccessor: accessor, displayName: entry.person,
        isBatchToken: entry.json["auth"]?["token_type"]?.stringValue == "batch" || accessor.isEmpty, last: time)
    reader.reads += 1
    reader.last = max(reader.last, time)
    reader.addresses.insert(entry.remoteAddress)
    readers[key] = reader
  }
}
