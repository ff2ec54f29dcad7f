internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Rotations

/// What the KV engine stores about the rotation of a secret. Clients perform the rotation; the server runs nothing.
///
/// A client saves its progress in the journal, so that another run can resume after a crash. A short lock, which each
/// write of the journal renews, keeps two clients from rotating the same secret at once.
struct StoredRotation: Record {
  /// The fields of the KV secret that its last rotation replaced, and its interval. The secret's custom metadata
  /// overrides both.
  var fields: [String] = []
  var interval: String = ""
  /// A digest of the block that declares the rotation, by which `config plan` sees a change.
  var declaration: String = ""
  /// When and in which version each of the KV secret's most recent values first appeared, so that a value restored by a
  /// rollback keeps its original age.
  var origins: [ValueOrigin] = []
  /// At most one: what the last write has found.
  var knownFields: [KnownFields] = []
  /// The client's record of an unfinished rotation. It contains values that the secret's consumers must not get.
  var journal: JSONObject = [:]
  /// The ID of the only client that may write the journal. Another client can take over after `lockedUntil`.
  var runner: String = ""
  var lockedUntil: Timestamp?
  var lastAttempt: Timestamp?

  static let schema: RecordSchema<Self> = RecordSchema("the state of a rotation") { state in
    state.state(\.fields, "fields")
    state.state(\.interval, "interval")
    state.state(\.declaration, "declaration")
    state.state(\.origins, "origins")
    state.state(\.knownFields, "known_fields")
    state.state(\.journal, "journal")
    state.state(\.runner, "runner")
    state.state(\.lockedUntil, "held_until")
    state.state(\.lastAttempt, "last_attempt")
  }

  /// Whether a client rotates the secret, or has tried to.
  var isRotatedByClient: Bool { !declaration.isEmpty || !fields.isEmpty || lastAttempt != nil }

  var stage: String { journal["stage"]?.stringValue ?? "" }

  /// When an unfinished rotation counts as interrupted unless its client has continued. Normally that is when the
  /// client's lock on the rotation expires. `config apply -watch` releases the lock while the old key's grace period
  /// runs, and has ten more minutes after it.
  var nextStep: Timestamp? {
    let graceEnd = journal["grace_end"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
    return stage.isEmpty ? nil : lockedUntil ?? graceEnd.map { $0 + .minutes(10) }
  }

  /// Returns the fields of the secret whose change counts as a rotation. An empty array means all fields.
  func countedFields(_ metadata: KeyMetadata) -> [String] {
    let named = (try? JSONText(trusted: metadata.customMetadata).parsed())?["rotation_field"]?.stringValue
    return named.flatMap { $0.isEmpty ? nil : [$0] } ?? fields
  }
}

extension VersionedSecrets {
  func rotationState(_ key: String) -> StoredRecord<StoredRotation> { StoredRecord(storage, "r/" + key) }

  func rotationReport(_ key: String) -> RotationReport { RotationReport(context, name: key, path: "metadata/" + key) }

  func problems() throws -> [EngineProblem] { try RotationReport.problems(in: storage, now: context.clock.now()) }
}
