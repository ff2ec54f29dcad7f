internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Rotations

/// What the engine keeps about the rotation of a secret. Clients rotate it; the server runs nothing.
struct RotationState: Record {
  /// Of the last rotation. The custom metadata takes precedence over both.
  var fields: [String] = []
  var interval: String = ""
  /// Of the latest versions, so that a rollback finds its own.
  var origins: [ValueOrigin] = []
  /// The client's record of what is unfinished. It has values that consumers must not get.
  var journal: JSONObject = [:]
  /// Only this client may write the journal. Another one can take over after `lockedUntil`.
  var runner: String = ""
  var lockedUntil: Timestamp?
  var lastAttempt: Timestamp?

  static let schema: RecordSchema<Self> = RecordSchema("the state of a rotation") { state in
    state.state(\.fields, "fields")
    state.state(\.interval, "interval")
    state.state(\.origins, "origins")
    state.state(\.journal, "journal")
    state.state(\.runner, "runner")
    state.state(\.lockedUntil, "held_until")
    state.state(\.lastAttempt, "last_attempt")
  }

  var stage: String { journal["stage"]?.stringValue ?? "" }

  /// A watch releases the lock for the grace period.
  var nextStep: Timestamp? {
    let graceEnd = journal["grace_end"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
    return stage.isEmpty ? nil : lockedUntil ?? graceEnd.map { $0 + .minutes(10) }
  }

  /// Those whose change is a rotation. Empty for all.
  func countedFields(_ metadata: KeyMetadata) -> [String] {
    let named = (try? JSONText(trusted: metadata.customMetadata).parsed())?["rotation_field"]?.stringValue
    return named.flatMap { $0.isEmpty ? nil : [$0] } ?? fields
  }
}

extension VersionedSecrets {
  func rotationState(_ key: String) -> StoredRecord<RotationState> { StoredRecord(storage, "r/" + key) }

  func rotationReport(_ key: String) -> RotationReport { RotationReport(context, name: key, path: "metadata/" + key) }

  func problems() throws -> [EngineProblem] { try RotationReport.problems(in: storage, now: context.clock.now()) }
}
