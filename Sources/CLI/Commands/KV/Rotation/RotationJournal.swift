internal import CommandFramework
internal import JSONText
internal import Primitives
internal import Rotations

/// The record of an unfinished rotation of a KV secret, from which the next run resumes. Each recorded value has only
/// the fields that rotate. A null field means that the secret lacks this field when it has that value.
struct RotationJournal {
  var stage: Rotation.Stage?
  var new: JSONObject = [:]
  var old: JSONObject = [:]
  /// Whether the run that began the rotation had a step that tests the new credential. If so, a resuming run without
  /// such a step does not give that credential to consumers.
  var needsCheck: Bool = false
  var graceEnd: Timestamp?
  /// Credentials that rotations have left behind and that consumers do not use, but that may still be valid, because no
  /// revocation was verified.
  var kept: [JSONObject] = []
  /// Keys that an external service may have created for a rotation, but whose value is unknown. Each entry has the
  /// `time`, and under `answer` any response that could not be used.
  var lost: [JSONObject] = []

  init() {}

  init(_ json: JSONValue) throws(CommandFailure) {
    func objects(_ name: String) -> [JSONObject] { (json[name]?.arrayValue ?? []).compactMap(\.objectValue) }
    stage = json["stage"]?.stringValue.flatMap(Rotation.Stage.init)
    if stage == nil, json["stage"] != nil {
      throw .remote("The journal of the rotation is from a later version of Coffer")
    }
    new = json["new"]?.objectValue ?? [:]
    old = json["old"]?.objectValue ?? [:]
    needsCheck = json["needs_check"] == true
    graceEnd = json["grace_end"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
    kept = objects("kept")
    lost = objects("lost")
  }

  var json: JSONObject {
    var object: JSONObject = ["kept": .array(kept.map { .object($0) }), "lost": .array(lost.map { .object($0) })]
    guard let stage else { return object }
    object["stage"] = .string(stage.rawValue)
    object["needs_check"] = .bool(needsCheck)
    object["new"] = .object(new)
    object["old"] = .object(old)
    if let graceEnd { object["grace_end"] = .string(graceEnd.rfc3339) }
    return object
  }

  /// Describes the unrevoked and the lost keys for the server's list of problems. Empty if there are none.
  var leftover: String {
    let times = lost.compactMap { $0["time"]?.stringValue }.joined(separator: ", ")
    let parts: [String?] = [
      kept.isEmpty ? nil : "\(kept.count) unused value\(kept.count == 1 ? " is" : "s are") not revoked",
      lost.isEmpty ? nil : "the answer with a new key was lost before \(times)",
    ]
    return parts.compactMap(\.self).joined(separator: "; ")
  }

  mutating func keep(_ value: JSONObject) {
    if !value.hasOnlyNulls, !kept.contains(where: { $0.holds(value) }) { kept.append(value) }
  }

  mutating func finish() {
    stage = nil
    new = [:]
    old = [:]
    graceEnd = nil
  }
}

extension JSONObject {
  var hasOnlyNulls: Bool { members.allSatisfy(\.value.isNull) }

  /// Returns this secret's data for the field names that occur in `value`, with null for each field that it lacks.
  func counterpart(of value: JSONObject) -> JSONObject { JSONObject(value.names.map { ($0, self[$0] ?? .null) }) }

  func holds(_ value: JSONObject) -> Bool {
    JSONText(sorting: .object(counterpart(of: value))).bytes == JSONText(sorting: .object(value)).bytes
  }

  func with(_ value: JSONObject) -> JSONObject {
    var data = self
    for member in value.members { data[member.name] = member.value.isNull ? .none : .some(member.value) }
    return data
  }
}
