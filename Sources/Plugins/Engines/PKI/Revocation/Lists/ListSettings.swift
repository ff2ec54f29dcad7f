internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// How revocation lists and OCSP responses are made (`config/crl`).
struct ListSettings: Sendable, Equatable {
  /// A length of time, and the text of the request, which the API returns.
  struct Span: Sendable, Equatable {
    let text: String
    let value: TimeSpan

    /// Nil if the text is not a length of time. An empty one is zero.
    init?(_ text: String) {
      guard let value = text.isEmpty ? .zero : TimeSpan(api: text) else { return nil }
      self.text = text
      self.value = value
    }

    static func hours(_ hours: Int64) -> Span { Span("\(hours)h", .hours(hours)) }
    static func minutes(_ minutes: Int64) -> Span { Span("\(minutes)m", .minutes(minutes)) }

    private init(_ text: String, _ value: TimeSpan) {
      self.text = text
      self.value = value
    }
  }

  var expiry = Span.hours(72)
  var isDisabled = false
  /// Whether lists are only made anew before they expire, and not after each revocation.
  var isRebuiltBeforeExpiry = false
  var gracePeriod = Span.hours(12)
  /// Whether lists of changes are of use. They are always there.
  var hasDeltas = false
  var deltaInterval = Span.minutes(15)
  /// A longer list causes a warning. It stays complete.
  var maxEntries: Int64 = 100_000
  var isOCSPDisabled = false
  var ocspExpiry = Span.hours(12)

  /// Also the stored record.
  var members: JSONObject {
    [
      "auto_rebuild": .bool(isRebuiltBeforeExpiry), "auto_rebuild_grace_period": .string(gracePeriod.text),
      "cross_cluster_revocation": false, "delta_rebuild_interval": .string(deltaInterval.text),
      "disable": .bool(isDisabled), "enable_delta": .bool(hasDeltas), "expiry": .string(expiry.text),
      "max_crl_entries": .int(maxEntries), "ocsp_disable": .bool(isOCSPDisabled),
      "ocsp_expiry": .string(ocspExpiry.text), "unified_crl": false, "unified_crl_on_existing_paths": false,
    ]
  }

  init() {}

  fileprivate init(record: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(record) else {
      throw .damaged("the settings of the revocation lists cannot be read: restore a snapshot")
    }
    func span(_ name: String, _ usual: Span) -> Span { record[name]?.stringValue.flatMap { Span($0) } ?? usual }
    expiry = span("expiry", expiry)
    gracePeriod = span("auto_rebuild_grace_period", gracePeriod)
    deltaInterval = span("delta_rebuild_interval", deltaInterval)
    ocspExpiry = span("ocsp_expiry", ocspExpiry)
    isDisabled = record["disable"]?.boolValue ?? false
    isRebuiltBeforeExpiry = record["auto_rebuild"]?.boolValue ?? false
    hasDeltas = record["enable_delta"]?.boolValue ?? false
    isOCSPDisabled = record["ocsp_disable"]?.boolValue ?? false
    maxEntries = record["max_crl_entries"]?.int64Value ?? maxEntries
  }
}

extension PKIMount {
  private static let listSettingsKey = "config/crl"

  func listSettings() throws -> ListSettings {
    try cachedListSettings.record(Self.listSettingsKey, in: storage) { try ListSettings(record: $0) } ?? ListSettings()
  }

  func changeListSettings(_ body: (inout ListSettings) throws -> Void) throws -> ListSettings {
    try storage.transaction { transaction in
      var settings = try transaction.get(Self.listSettingsKey).map { try ListSettings(record: $0) } ?? ListSettings()
      try body(&settings)
      transaction.put(Self.listSettingsKey, JSONText(settings.members).bytes)
      return settings
    }
  }
}
