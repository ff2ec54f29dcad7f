internal import EngineAPI
internal import JSONText
internal import Primitives

/// When a secret is due for a new value. Its owner and interval are in the custom metadata, as `owner` and
/// `rotation_interval` (such as `90d`). Writing a new version starts the next interval.
///
/// `rotation_due_version` is the number of a version that is due at once, for example because others may know its
/// value. The next version ends this.
struct RotationSchedule {
  static let ownerName = "owner"
  static let intervalName = "rotation_interval"
  static let dueVersionName = "rotation_due_version"
  /// What the names of both settings contain.
  static let commonName = "rotation_"

  let owner: String
  /// As the operator wrote it; empty without an interval.
  let intervalText: String
  let rotated: Timestamp
  let due: Timestamp

  /// Nil if the secret is not due and has no interval, or if it has no current value.
  init?(_ metadata: KeyMetadata, now: Timestamp) {
    guard let current = metadata.versions.last, current.isReadable(at: now),
      let custom = try? JSONText(trusted: metadata.customMetadata).parsed()
    else { return nil }
    let text = custom[Self.intervalName]?.stringValue ?? ""
    let interval = TimeSpan(api: text).flatMap { $0 > .zero ? $0 : nil }
    let dueVersion = custom[Self.dueVersionName]?.stringValue.flatMap { Int64($0) } ?? 0
    let isDue = dueVersion >= metadata.current
    guard let wait = isDue ? TimeSpan.zero : interval else { return nil }
    owner = custom[Self.ownerName]?.stringValue ?? ""
    intervalText = interval == nil ? "" : text
    rotated = current.created
    due = current.created + wait
  }

  /// The interval of a secret with a current value, if it is not a positive time. Otherwise nil.
  static func unreadableInterval(_ metadata: KeyMetadata, now: Timestamp) -> String? {
    guard let current = metadata.versions.last, current.isReadable(at: now),
      let custom = try? JSONText(trusted: metadata.customMetadata).parsed(),
      let text = custom[intervalName]?.stringValue
    else { return nil }
    return TimeSpan(api: text).map { $0 > .zero } ?? false ? nil : text
  }

  var json: JSONObject {
    [
      "owner": .string(owner), "rotation_interval": .string(intervalText), "rotated": .string(rotated.rfc3339),
      "due": .string(due.rfc3339),
    ]
  }
}

extension VersionedSecrets {
  /// Lists the secrets below a folder that are due for a new value, with the number of all secrets there. With
  /// `all=true`, lists every secret with an interval. Intervals that are not a time are in `unreadable`, because nobody
  /// knows whether these secrets are due. `has_hidden` says that policies have kept secrets out of the list.
  func listRotations(_ call: Call) throws -> Reply {
    let listsAll = try call[Fields.all] ?? false
    let folder: String = KV.folder(try Self.key(call))
    var found: [(key: String, schedule: RotationSchedule)] = []
    var unreadable: [(String, JSONValue)] = []
    var count: Int64 = 0
    let filters: [any NameFilter] = try OverviewFilter.all(for: call, below: folder, needsGrant: true)
    var walk: FolderWalk = try FolderWalk(storage.view(Self.metadataKey(folder)), filters: filters)
    while let name: String = try walk.next() {
      count += 1
      guard let stored = try storage.get(Self.metadataKey(folder + name)),
        // Most secrets have neither setting, so their records need not be decoded.
        stored.bytes.containsText(RotationSchedule.commonName)
      else { continue }
      let metadata = try Self.metadata(stored.bytes)
      if let text = RotationSchedule.unreadableInterval(metadata, now: call.now) {
        unreadable.append((folder + name, .string(text)))
      }
      if let schedule = RotationSchedule(metadata, now: call.now), listsAll || schedule.due <= call.now {
        found.append((folder + name, schedule))
      }
    }
    found.sort { ($0.schedule.due, $0.key) < ($1.schedule.due, $1.key) }
    var data: JSONObject = [
      "keys": .strings(found.map(\.key)),
      "key_info": .object(JSONObject(found.map { ($0.key, .object($0.schedule.json)) })),
      "secrets": .int(count),
    ]
    if !unreadable.isEmpty { data["unreadable"] = .object(JSONObject(unreadable)) }
    if walk.hasHidden { data["has_hidden"] = true }
    return .data(data, warnings: walk.hasHidden ? ["Folders and secrets that your policies deny are left out."] : [])
      .filtered()
  }
}

extension [UInt8] {
  fileprivate func containsText(_ text: String) -> Bool {
    let text = Array(text.utf8)
    guard let first = text.first, count >= text.count else { return false }
    var at = startIndex
    while let found = self[at...].firstIndex(of: first), found + text.count <= endIndex {
      if self[found..<found + text.count].elementsEqual(text) { return true }
      at = found + 1
    }
    return false
  }
}
