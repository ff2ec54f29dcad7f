internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// A list whose entries expire.
enum ExpiringList: String, CaseIterable, Sendable {
  case machines = "identity-accesslist"
  case deniedTags = "roletag-denylist"

  /// Vault stores the list's settings under this name, and Terraform's provider still uses it.
  var formerName: String { self == .machines ? "identity-whitelist" : "roletag-blacklist" }
  var folder: String { rawValue + "/" }
  /// How long entries remain after they have expired.
  var defaultBuffer: TimeSpan { self == .machines ? .hours(72) : .hours(180 * 24) }

  func expiry(_ bytes: [UInt8]) throws(StoreError) -> Timestamp {
    switch self {
    case .machines: try AccessEntry(encoded: bytes).expires
    case .deniedTags: try DeniedTag(encoded: bytes).expires
    }
  }
}

/// When the entries of a list are deleted.
struct TidySettings: Record {
  static let bufferField: Field<TimeSpan> = .duration(
    "safety_buffer", "How long entries remain after they have expired.")

  /// Nil for the default buffer of the list. Stored settings always have one.
  var buffer: TimeSpan?
  var isDisabled: Bool = false

  static func key(_ list: ExpiringList) -> String { "config/tidy/" + list.rawValue }

  static let schema: RecordSchema<Self> = RecordSchema("config/tidy", durations: .seconds) { settings in
    settings.field(\.buffer, bufferField).stored(as: "buffer").essential()
    settings.field(
      \.isDisabled, "disable_periodic_tidy",
      "Whether expired entries are only deleted on request, and not once an hour."
    ).stored(as: "periodic").stored(encode: { .bool(!$0) }, decode: { $0.boolValue.map(!) }).essential()
  }
}

extension AWSMethod {
  private static let interval = TimeSpan.hours(1)

  static let tidyRoutes = ExpiringList.allCases.flatMap { list -> [Route<AWSMethod>] in
    [
      settingsRoute(list, name: list.rawValue, or: list.formerName),
      settingsRoute(list, name: list.formerName, or: list.rawValue),
      Route(
        RoutePattern(stringLiteral: "tidy/" + list.rawValue),
        otherNames: [RoutePattern(stringLiteral: "tidy/" + list.formerName)], traits: .deletesByAge,
        fields: [TidySettings.bufferField.description],
        summary: "Delete expired entries of \(list.rawValue)",
        [
          .update: { engine, call in
            let buffer = try call[TidySettings.bufferField] ?? list.defaultBuffer
            try engine.deleteExpired(list, now: call.now, buffer: buffer)
            return .none
          }
        ]),
    ]
  }

  private static func settingsRoute(_ list: ExpiringList, name: String, or other: String) -> Route<AWSMethod> {
    Route(
      RoutePattern(stringLiteral: "config/tidy/" + name),
      otherNames: [RoutePattern(stringLiteral: "config/tidy/" + other)],
      summary: "Configure when expired entries of \(list.rawValue) are deleted"
    ).storing(
      one: { engine in engine.tidySettings(list) },
      check: { _, settings, _ in
        if settings.buffer == nil { settings.buffer = list.defaultBuffer }
        return .none
      })
  }

  private func tidySettings(_ list: ExpiringList) -> StoredRecord<TidySettings> {
    StoredRecord(storage, TidySettings.key(list))
  }

  /// - Returns: when to call it again. Nil if there are no entries; then the next one schedules the work.
  func tidyIfDue(now: Timestamp) throws -> Timestamp? {
    var hasEntries = false
    for list in ExpiringList.allCases {
      let settings = try tidySettings(list).get() ?? TidySettings()
      if !settings.isDisabled { try deleteExpired(list, now: now, buffer: settings.buffer ?? list.defaultBuffer) }
      if try !storage.list(list.folder, limit: 1).isEmpty { hasEntries = true }
    }
    return hasEntries ? now + Self.interval : nil
  }

  func requestTidying(now: Timestamp) { context.requestWork(now + Self.interval) }

  private func deleteExpired(_ list: ExpiringList, now: Timestamp, buffer: TimeSpan) throws {
    var after: String?
    while true {
      let names = try storage.list(list.folder, after: after, limit: 256)
      for name in names {
        try storage.transaction { transaction in
          guard let bytes = try transaction.get(list.folder + name), try list.expiry(bytes) + buffer < now else {
            return
          }
          transaction.delete(list.folder + name)
        }
      }
      guard let last = names.last else { return }
      after = last
    }
  }
}
