internal import EngineAPI
internal import JSONText
internal import Primitives

/// When a KV secret is due for rotation. Its owner and interval are in the custom metadata, as `owner` and
/// `rotation_interval` (such as `90d`). Writing a value that the secret has not had before starts the next interval.
///
/// `rotation_due_version` is the number of a version whose value is due at once, for example because it has leaked.
/// With `rotation_due_fields`, it stays due until each of those fields has another value (see `KnownFields`).
/// `expires` is the date on which the value expires in the system that issued it.
struct RotationSchedule {
  /// The common prefix of the custom metadata keys that configure rotation.
  static let commonName: String = "rotation_"
  static let dueVersionName: String = "rotation_due_version"
  static let expiresName: String = "expires"
  private static let warningTime: TimeSpan = .hours(30 * 24)

  let owner: String
  /// The rotation interval and the expiry date as the operator wrote them. Each is empty if it is not set.
  let intervalText: String
  let expiresText: String
  let rotated: Timestamp
  /// When the value is due that a rotation replaces.
  let dueOfValue: Timestamp?
  /// The marked fields that still have their value.
  let knownFields: [String]
  var due: Timestamp? { knownFields.isEmpty ? dueOfValue : rotated }
  /// Whether a rotation interval is set, but is not a valid positive duration.
  let isUnreadable: Bool
  let expires: DateTime?

  init(_ metadata: KeyMetadata, interval declared: String, _ origin: ValueOrigin, knownFields: [String] = []) throws {
    self.knownFields = knownFields
    let custom = try JSONText(trusted: metadata.customMetadata).parsed()
    let text = custom["rotation_interval"]?.stringValue ?? (declared.isEmpty ? nil : declared)
    let interval = text.flatMap { TimeSpan(api: $0) }.flatMap { $0 > .zero ? $0 : nil }
    let dueVersion = custom[Self.dueVersionName]?.stringValue.flatMap { Int64($0) } ?? 0
    owner = custom["owner"]?.stringValue ?? ""
    intervalText = text ?? ""
    isUnreadable = text != nil && interval == nil
    rotated = origin.created
    dueOfValue = dueVersion >= origin.firstVersion ? origin.created : interval.map { origin.created + $0 }
    let end = custom[Self.expiresName]?.stringValue ?? ""
    expiresText = end
    expires = DateTime(rfc3339: end) ?? DateTime(rfc3339: end + "T00:00:00Z")
  }

  /// Whether the secret's value expires within 30 days. Also true if the expiry date cannot be parsed, because the
  /// value could then expire at any time.
  func isExpiring(at now: Timestamp) -> Bool {
    expires.map { $0.timestamp <= now + Self.warningTime } ?? !["", "never"].contains(expiresText)
  }

  var json: JSONObject {
    var object: JSONObject = [
      "owner": .string(owner), "rotation_interval": .string(isUnreadable && due != nil ? "" : intervalText),
      "rotated": .string(rotated.rfc3339), "due": due.map { .string($0.rfc3339) } ?? .null,
    ]
    if !knownFields.isEmpty { object["known_fields"] = .strings(knownFields) }
    if !expiresText.isEmpty { object[Self.expiresName] = .string(expires?.rfc3339 ?? expiresText) }
    return object
  }
}

extension VersionedSecrets {
  /// How many secrets a quick list examines.
  private static let quickCount: Int64 = 2000

  /// Returns the rotation schedule of a secret, or nil if the secret has no readable current version.
  func schedule(
    of key: String, _ metadata: KeyMetadata, now: Timestamp, state known: StoredRotation? = nil
  ) throws -> RotationSchedule? {
    guard let current = metadata.versions.last, current.isReadable(at: now) else { return nil }
    guard known != nil || metadata.hasRotationState || metadata.customMetadata.containsText(RotationSchedule.commonName)
    else {
      return try RotationSchedule(
        metadata, interval: "", ValueOrigin(firstVersion: metadata.current, created: current.created))
    }
    let state = try known ?? rotationState(key).get() ?? StoredRotation()
    return try RotationSchedule(
      metadata, interval: state.interval, origin(of: key, metadata, state),
      knownFields: knownFields(of: key, metadata, state)?.remaining ?? [])
  }

  /// Lists the secrets below a folder that are due for rotation, with the number of all secrets there. With `all=true`,
  /// lists every secret with an interval. Intervals that are not valid durations are in `unreadable`, because nobody
  /// knows whether those secrets are due. `has_hidden` says that policies have kept secrets out of the list.
  func listRotations(_ call: Call) throws -> Reply {
    let listsAll = try call[Fields.all] ?? false
    let folder = KV.folder(try Self.key(call))
    var found: [(key: String, due: Timestamp, schedule: RotationSchedule)] = []
    var expiring: [(String, JSONValue)] = []
    var unreadable: [(String, JSONValue)] = []
    var count: Int64 = 0
    let maxCount = try call[Fields.quick] == true ? Self.quickCount : .max
    var isTruncated = false
    let filters: [any NameFilter] = try OverviewFilter.all(for: call, below: folder, needsGrant: true)
    var walk = try FolderWalk(storage.view(Self.metadataKey(folder)), filters: filters)
    while let name = try walk.next() {
      isTruncated = count == maxCount
      if isTruncated { break }
      count += 1
      guard let stored = try storage.get(Self.metadataKey(folder + name)),
        // Most secrets have no rotation or expiry settings, so a search of the bytes avoids decoding their metadata.
        KeyMetadata.hasRotationState(stored.bytes)
          || [RotationSchedule.commonName, RotationSchedule.expiresName].contains(where: stored.bytes.containsText),
        let schedule = try schedule(of: folder + name, Self.metadata(stored.bytes), now: call.now)
      else { continue }
      if schedule.isUnreadable { unreadable.append((folder + name, .string(schedule.intervalText))) }
      if schedule.isExpiring(at: call.now) { expiring.append((folder + name, .object(schedule.json))) }
      if let due = schedule.due, listsAll || due <= call.now { found.append((folder + name, due, schedule)) }
    }
    found.sort { ($0.due, $0.key) < ($1.due, $1.key) }
    var data: JSONObject = [
      "keys": .strings(found.map(\.key)),
      "key_info": .object(JSONObject(found.map { ($0.key, .object($0.schedule.json)) })),
      "secrets": .int(count),
    ]
    if !unreadable.isEmpty { data["unreadable"] = .object(JSONObject(unreadable)) }
    if !expiring.isEmpty { data["expiring"] = .object(JSONObject(expiring)) }
    if isTruncated { data["truncated"] = true }
    if walk.hasHidden { data["has_hidden"] = true }
    return .data(data, warnings: walk.hasHidden ? ["Folders and secrets that your policies deny are left out."] : [])
      .filtered()
  }
}

extension [UInt8] {
  func containsText(_ text: String) -> Bool {
    guard count >= text.utf8.count, let first = text.utf8.first else { return false }
    let text = Array(text.utf8)
    var at = startIndex
    while let found = self[at...].firstIndex(of: first), found + text.count <= endIndex {
      if self[found..<found + text.count].elementsEqual(text) { return true }
      at = found + 1
    }
    return false
  }
}
