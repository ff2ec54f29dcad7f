package import JSONText
internal import Primitives
package import Rotations

/// What the rotations of a KV secret remember between runs: the unfinished rotation, and each value that may be valid.
///
/// Whoever may update the secret can put any key into it, but only rotations write the journal. So the journal decides
/// which keys may be revoked.
package struct RotationJournal {
  /// Why the journal has a value, which decides whether a rotation may revoke it. The raw values are stored.
  enum Origin: String {
    /// A rotation has created it, or has adopted it after a check.
    case own
    /// It is from a journal of version 1, which the secret's writers could edit. It is checked before a revocation.
    case inherited
    /// It is never revoked, only tried and reported.
    case observed
    /// Another version of the secret had its key with another ID. It is treated like an observed value, and that ID is
    /// never trusted. The journal remembers this, because later versions displace the one that shows it.
    case edited

    var isRevocable: Bool { self == .own || self == .inherited }
  }

  /// The last check of the stored value by a watch.
  struct Check: Equatable {
    /// Nil if the vendor did not say whether the value works.
    var time: Timestamp?
    var version: Int64
    var restoreID: String
    var hasFailed: Bool
  }

  /// Version 3 adds `staleObjects`.
  private static let formatVersion: Int64 = 3

  package internal(set) var stage: Rotation.Stage?
  var new: JSONObject = [:]
  var old: JSONObject = [:]
  /// Whether the run that began the rotation had a check. If so, a resuming run without one publishes nothing.
  var needsCheck: Bool = false
  /// Nil until all copies have the published value.
  var graceEnd: Timestamp?
  /// The values that are not proven dead, so that a rollback or an overwrite of the secret cannot hide one.
  private(set) var known: [(value: JSONObject, origin: Origin)] = []
  /// The leftovers: values that consumers do not use, but that may still be valid.
  private(set) var kept: [JSONObject] = []
  /// Keys that the vendor may have created, but whose value is unknown. Each entry has the `time`, the `run` of the
  /// request, and under `answer` any response that could not be used.
  var lost: [JSONObject] = []
  /// The `{{run.id}}` of the unfinished rotation, by which a person finds a lost key at the vendor.
  var runID: String = ""
  var lastCheck: Check?
  /// The secret's version that a rotation has published last.
  var lastVersion: Int64 = 0
  /// The paths of the configuration objects that refer to the rotated fields, and lack the published value. The server
  /// never returns an object's secret, so only this list tells which of them a later run has to write.
  var staleObjects: [String] = []

  package init() {}

  package init(_ json: JSONValue) throws(RotationError) {
    func objects(_ name: String) -> [JSONObject] { (json[name]?.arrayValue ?? []).compactMap(\.objectValue) }
    func time(_ value: JSONValue?) -> Timestamp? { value?.stringValue.flatMap { Timestamp(rfc3339: $0) } }
    let version = json["version"]?.int64Value ?? 1
    stage = json["stage"]?.stringValue.flatMap(Rotation.Stage.init)
    if version > Self.formatVersion || stage == nil && json["stage"] != nil {
      throw .store("The journal of the rotation is from a later version of Coffer")
    }
    new = json["new"]?.objectValue ?? [:]
    old = json["old"]?.objectValue ?? [:]
    needsCheck = json["needs_check"] == true
    graceEnd = time(json["grace_end"])
    kept = objects("kept")
    lost = objects("lost")
    lastVersion = json["last_version"]?.int64Value ?? 0
    staleObjects = (json["stale_objects"]?.arrayValue ?? []).compactMap(\.stringValue)
    runID = json["run"]?.stringValue ?? ""
    lastCheck = json["last_check"].map {
      Check(
        time: time($0["time"]), version: $0["version"]?.int64Value ?? 0, restoreID: $0["restore"]?.stringValue ?? "",
        hasFailed: $0["failed"] == true)
    }
    for entry in objects("known") {
      remember(entry["value"]?.objectValue ?? [:], as: entry["origin"]?.stringValue.flatMap(Origin.init) ?? .observed)
    }
    if version == 1 { for value in [new, old] + kept { remember(value, as: .inherited) } }
  }

  package var json: JSONObject {
    var object: JSONObject = [
      "version": .int(Self.formatVersion), "last_version": .int(lastVersion),
      "kept": .array(kept.map { .object($0) }), "lost": .array(lost.map { .object($0) }),
      "known": .array(known.map { ["value": .object($0.value), "origin": .string($0.origin.rawValue)] }),
    ]
    if !staleObjects.isEmpty { object["stale_objects"] = .strings(staleObjects) }
    if let check = lastCheck {
      object["last_check"] = [
        "time": .string(check.time?.rfc3339 ?? ""), "version": .int(check.version),
        "restore": .string(check.restoreID), "failed": .bool(check.hasFailed),
      ]
    }
    guard let stage else { return object }
    object["stage"] = .string(stage.rawValue)
    object["needs_check"] = .bool(needsCheck)
    object["new"] = .object(new)
    object["old"] = .object(old)
    object["run"] = .string(runID)
    if let graceEnd { object["grace_end"] = .string(graceEnd.rfc3339) }
    return object
  }

  /// Describes the leftovers and the lost keys for the server's list of problems. Empty if there are none.
  package var leftover: String {
    let times = lost.map { entry in
      let run = entry["run"]?.stringValue ?? ""
      return (entry["time"]?.stringValue ?? "") + (run.isEmpty ? "" : " (run \(run))")
    }
    let parts: [String?] = [
      kept.isEmpty ? nil : "\(kept.count) unused value\(kept.count == 1 ? " is" : "s are") not revoked",
      lost.isEmpty ? nil : "the answer with a new key was lost before \(times.joined(separator: ", "))",
    ]
    return parts.compactMap(\.self).joined(separator: "; ")
  }

  /// Whether it has a key that may be valid, and that only a rotation or a person would revoke.
  package var hasUnrevokedKeys: Bool { !kept.isEmpty || known.contains { $0.origin.isRevocable } }

  /// Returns the paths of the objects that may lack the value which a rotation has published.
  /// - Parameters:
  ///   - all: the paths of the objects that refer to the rotated fields.
  ///   - data: the data of the secret's newest version.
  package func staleObjects(among all: [String], data: JSONObject) -> [String] {
    hasUnnotedPublication(in: data) ? all : staleObjects
  }

  /// Whether a run has ended between its write of the secret and the next write of the journal.
  func hasUnnotedPublication(in data: JSONObject) -> Bool {
    (stage == .recorded || stage == .discarding) && data.holds(new)
  }

  /// A value that the journal does not know counts as observed.
  func origin(of value: JSONObject) -> Origin {
    known.first { $0.origin != .observed && value.holds($0.value) }?.origin ?? .observed
  }

  /// Adds a value, or changes its origin. To observe a known value changes nothing.
  mutating func remember(_ value: JSONObject, as origin: Origin) {
    if value.hasOnlyNulls || origin == .observed && known.contains(where: { value.holds($0.value) }) { return }
    known.removeAll { value.holds($0.value) }
    known.append((value, origin))
  }

  mutating func keep(_ value: JSONObject) {
    if !value.hasOnlyNulls, !isKept(value) { kept.append(value) }
  }

  func isKept(_ value: JSONObject) -> Bool { kept.contains { $0.holds(value) } }

  /// Takes a leftover off the list, because consumers get it again.
  mutating func release(_ value: JSONObject) { kept.removeAll { $0 == value } }

  /// Removes a value that is proven dead.
  mutating func drop(_ value: JSONObject) {
    known.removeAll { value.holds($0.value) }
    kept.removeAll { value.holds($0) }
  }

  mutating func finish() {
    stage = nil
    new = [:]
    old = [:]
    runID = ""
    graceEnd = nil
  }

  /// Removes the values of a destroyed version, unless they are needed to revoke a key that may be valid.
  /// - Parameter current: the data of the secret's newest version. Its values are not destroyed.
  /// - Returns: whether the journal still has a destroyed value.
  package mutating func remove(destroyed data: JSONObject, current: JSONObject) -> Bool {
    func isDestroyed(_ value: JSONObject) -> Bool { !value.hasOnlyNulls && data.holds(value) && !current.holds(value) }
    if isDestroyed(old), !origin(of: old).isRevocable, stage != .published {
      old = JSONObject().value(of: old.names)
    }
    known.removeAll { !$0.origin.isRevocable && isDestroyed($0.value) }
    return ([new, old] + kept + known.map(\.value)).contains(where: isDestroyed)
  }
}
