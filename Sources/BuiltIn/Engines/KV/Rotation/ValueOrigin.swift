internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Rotations
internal import StorageAPI

/// The version in which a KV secret first had a value, and when that was, which determines the value's age.
///
/// The origin is stored separately, because later writes of other fields can push that version out of the history.
struct ValueOrigin: Record {
  /// The fields of the KV secret that make up the value whose age is tracked. Their contents are those in `version`. An
  /// empty array means all fields of the secret.
  var fields: [String] = []
  var version: Int64 = 0
  var firstVersion: Int64 = 0
  var created: Timestamp = Timestamp(seconds: 0)

  static let schema: RecordSchema<Self> = RecordSchema("the origin of a value") { origin in
    origin.state(\.fields, "fields")
    origin.state(\.version, "version")
    origin.state(\.firstVersion, "first_version")
    origin.state(\.created, "created")
  }
}

extension VersionedSecrets {
  /// How many recent versions are searched for an equal value. The limit bounds the cost of a write.
  private static let comparedVersions: Int = 16

  /// Returns the origin of the secret's current value: the version and the time at which it first appeared.
  func origin(of key: String, _ metadata: KeyMetadata, _ state: StoredRotation) throws -> ValueOrigin {
    let fields = state.countedFields(metadata)
    if let known = state.origins.last, known.version == metadata.current, known.fields == fields { return known }
    let own = ValueOrigin(
      fields: fields, version: metadata.current, firstVersion: metadata.current,
      created: metadata.versions.last?.created ?? metadata.created)
    return try json(key, metadata.current, metadata).map { try earliest(own, $0, key, metadata, state.origins) } ?? own
  }

  /// Records in which version and when the KV value that is about to be written first appeared, which determines its
  /// age. Call it before adding the version to `metadata`.
  func noteOrigin(
    ofNext json: [UInt8], key: String, _ metadata: inout KeyMetadata, now: Timestamp, _ transaction: inout Transaction
  ) throws {
    var state = try rotationState(key).get(in: &transaction) ?? StoredRotation()
    let next = metadata.current + 1
    let own = ValueOrigin(fields: state.countedFields(metadata), version: next, firstVersion: next, created: now)
    let origin = try earliest(own, json, key, metadata, state.origins)
    state.origins = (state.origins.filter { $0.firstVersion != origin.firstVersion } + [origin]).suffix(
      Self.comparedVersions)
    state.knownFields = try knownFields(of: key, metadata, state, next: json).map { [$0] } ?? []
    // A new value outside of a rotation means that somebody has replaced it by hand, so clear the rotation error.
    if origin.firstVersion == next, state.stage.isEmpty {
      try rotationReport(key).set([.rotation: nil], in: &transaction)
    }
    rotationState(key).put(state, in: &transaction)
    metadata.hasRotationState = true
  }

  private func earliest(
    _ own: ValueOrigin, _ value: [UInt8], _ key: String, _ metadata: KeyMetadata, _ origins: [ValueOrigin]
  ) throws -> ValueOrigin {
    func counted(_ json: [UInt8]) throws -> JSONValue {
      let data = try JSONText(trusted: json).parsed()
      return own.fields.isEmpty ? data : .array(own.fields.map { data[$0] ?? .null })
    }
    let wanted = try counted(value)
    var origin = own
    for (number, version) in zip(metadata.numbers, metadata.versions).suffix(Self.comparedVersions) {
      guard let other = try json(key, number, metadata), try counted(other) == wanted else { continue }
      var first: (version: Int64, created: Timestamp) = (number, version.created)
      if let known = origins.last(where: { $0.version == number }), known.fields.isEmpty || known.fields == own.fields {
        first = (known.firstVersion, known.created)
      }
      if first.version < origin.firstVersion { (origin.firstVersion, origin.created) = first }
    }
    return origin
  }

  /// The data of a version. Nil if it is destroyed.
  func json(_ key: String, _ number: Int64, _ metadata: KeyMetadata) throws -> [UInt8]? {
    guard let state = metadata[number], let stored = try storage.get(Self.versionKey(key, number)) else { return nil }
    return (try? VersionRecord.json(stored.bytes, created: state.created)).map(Array.init)
  }
}
