internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension VersionedSecrets {
  /// Lists the secrets that have a current value, with or without a rotation interval.
  func listAges(_ call: Call) throws -> Reply {
    let filters: [any NameFilter] = try OverviewFilter.all(for: call, below: "", needsGrant: false)
    let page: KeyPage = try KeyPage(call, below: Self.metadataKey(""), in: storage, filters: filters)
    return try page.reply { key in
      guard let stored: StoredValue = try storage.get(Self.metadataKey(key)) else { return nil }
      let metadata: KeyMetadata = try Self.metadata(stored.bytes)
      guard let current: VersionState = metadata.versions.last, current.isReadable(at: call.now) else { return nil }
      if let schedule: RotationSchedule = RotationSchedule(metadata, now: call.now) { return (key, schedule.json) }
      let custom: JSONValue = try JSONText(trusted: metadata.customMetadata).parsed()
      let details: JSONObject = [
        "owner": custom[RotationSchedule.ownerName] ?? "",
        "rotation_interval": custom[RotationSchedule.intervalName] ?? "",
        "rotated": .string(current.created.rfc3339), "due": .null,
      ]
      return (key, details)
    }
  }
}
