internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension VersionedSecrets {
  /// Lists the KV secrets that have a current value, each with its rotation schedule, including those without a
  /// rotation interval.
  func listAges(_ call: Call) throws -> Reply {
    let filters: [any NameFilter] = try OverviewFilter.all(for: call, below: "", needsGrant: false)
    let page = try KeyPage(call, below: Self.metadataKey(""), in: storage, filters: filters)
    return try page.reply { key in
      guard let stored = try storage.get(Self.metadataKey(key)) else { return nil }
      return try schedule(of: key, Self.metadata(stored.bytes), now: call.now).map { (key, $0.json) }
    }
  }
}
