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
  var standardBuffer: TimeSpan { self == .machines ? .hours(72) : .hours(180 * 24) }

  func expiry(_ bytes: [UInt8]) throws(StoreError) -> Timestamp {
    switch self {
    case .machines: try AccessEntry(bytes).expires
    case .deniedTags: try DeniedTag(bytes).expires
    }
  }
}

/// When the entries of a list are deleted.
struct TidySettings: Sendable, Equatable {
  var buffer: TimeSpan
  var isPeriodic = true

  static func key(_ list: ExpiringList) -> String { "config/tidy/" + list.rawValue }

  init(buffer: TimeSpan) { self.buffer = buffer }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes), let buffer = record["buffer"]?.int64Value,
      let isPeriodic = record["periodic"]?.boolValue
    else { throw StoreError.damaged("config/tidy cannot be read: write it again") }
    self.buffer = .seconds(buffer)
    self.isPeriodic = isPeriodic
  }

  var encoded: [UInt8] {
    JSONText(["buffer": .int(buffer.seconds), "periodic": .bool(isPeriodic)] as JSONObject).bytes
  }
}

private enum Fields {
  static let buffer = Field.duration("safety_buffer", "How long entries remain after they have expired.")
  static let isDisabled = Field.bool(
    "disable_periodic_tidy", "Whether expired entries are only deleted on request, and not once an hour.")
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
        fields: [Fields.buffer.description],
        summary: "Delete expired entries of \(list.rawValue)",
        [
          .update: { engine, call in
            let buffer = try call[Fields.buffer] ?? list.standardBuffer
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
      fields: [Fields.buffer.description, Fields.isDisabled.description],
      summary: "Configure when expired entries of \(list.rawValue) are deleted",
      exists: { engine, _ in try engine.storage.get(TidySettings.key(list)) != nil },
      [
        .read: { engine, _ in
          guard let stored = try engine.storage.get(TidySettings.key(list)) else { return .none }
          let settings = try TidySettings(stored.bytes)
          return .data([
            "safety_buffer": .int(settings.buffer.seconds), "disable_periodic_tidy": .bool(!settings.isPeriodic),
          ])
        },
        .update: { engine, call in
          try engine.storage.transaction { transaction in
            let key = TidySettings.key(list)
            var settings =
              try transaction.get(key).map { try TidySettings($0) } ?? TidySettings(buffer: list.standardBuffer)
            if let value = try call[Fields.buffer] { settings.buffer = value }
            if let value = try call[Fields.isDisabled] { settings.isPeriodic = !value }
            transaction.put(key, settings.encoded)
          }
          return .none
        },
        .delete: { engine, _ in
          try engine.storage.delete(TidySettings.key(list))
          return .none
        },
      ])
  }

  /// - Returns: when to call it again. Nil if there are no entries; then the next one schedules the work.
  func tidyIfDue(now: Timestamp) throws -> Timestamp? {
    var hasEntries = false
    for list in ExpiringList.allCases {
      let settings =
        try storage.get(TidySettings.key(list)).map { try TidySettings($0.bytes) }
        ?? TidySettings(buffer: list.standardBuffer)
      if settings.isPeriodic { try deleteExpired(list, now: now, buffer: settings.buffer) }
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
