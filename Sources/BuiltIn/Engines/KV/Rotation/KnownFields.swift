internal import EngineAPI
internal import JSONText
internal import Primitives

/// The fields of a KV secret whose values somebody knows who must not, such as a person who has left.
///
/// The custom metadata marks them: `rotation_due_fields` names fields of the version `rotation_due_version`. Each write
/// records which fields still have such a value, because later writes push the marked version out of the history.
struct KnownFields: Record {
  static let markName: String = "rotation_due_fields"

  /// The mark, as the custom metadata had it.
  var markedVersion: Int64 = 0
  var markedText: String = ""
  /// The version in which `remaining` have a marked value.
  var version: Int64 = 0
  var remaining: [String] = []

  static let schema: RecordSchema<Self> = RecordSchema("the known fields of a secret") { known in
    known.state(\.markedVersion, "marked_version")
    known.state(\.markedText, "marked_fields")
    known.state(\.version, "version")
    known.state(\.remaining, "remaining")
  }

  /// Nil for all fields. That includes a text that is not a JSON list of names, so that an error hides nothing.
  fileprivate var markedFields: [String]? {
    guard let items = (try? JSONParser.parse(markedText))?.arrayValue else { return nil }
    let names = items.compactMap(\.stringValue)
    return names.count == items.count ? names : nil
  }
}

extension VersionedSecrets {
  /// Nil if the secret has no mark.
  /// - Parameter next: the data of a version that is about to be written. By default, the current version counts.
  func knownFields(of key: String, _ metadata: KeyMetadata, _ state: StoredRotation, next: [UInt8]? = nil) throws
    -> KnownFields?
  {
    guard metadata.customMetadata.containsText(KnownFields.markName) else { return nil }
    let custom = try JSONText(trusted: metadata.customMetadata).parsed()
    guard let text = custom[KnownFields.markName]?.stringValue, !text.isEmpty,
      let marked = custom[RotationSchedule.dueVersionName]?.stringValue.flatMap({ Int64($0) })
    else { return nil }
    func object(_ json: [UInt8]?) throws -> JSONObject? {
      try json.flatMap { try JSONText(trusted: $0).parsed().objectValue }
    }
    var known = KnownFields(markedVersion: marked, markedText: text, version: metadata.current)
    let recorded = state.knownFields.first {
      $0.markedVersion == marked && $0.markedText == text && $0.version == metadata.current
    }
    if let recorded, next == nil { return recorded }
    let origin = (data: try object(json(key, min(marked, metadata.current), metadata)), fields: known.markedFields)
    let current = try object(json(key, metadata.current, metadata))
    let remaining = recorded?.remaining ?? current.map { Self.fields(of: $0, knownFrom: origin) } ?? origin.fields
    guard let data = try object(next) else {
      known.remaining = remaining ?? []
      return known
    }
    // While the marked version exists, it also reveals a value that comes back.
    var found = origin.data == nil ? [] : Self.fields(of: data, knownFrom: origin)
    if current != nil || origin.data == nil { found += Self.fields(of: data, knownFrom: (current, remaining)) }
    known.version = metadata.current + 1
    known.remaining = StringSet(found).sorted()
    return known
  }

  /// The fields that have one of the earlier values, also under another name. If that version is destroyed, nothing
  /// shows that a value has changed, so the names decide.
  private static func fields(of data: JSONObject, knownFrom earlier: (data: JSONObject?, fields: [String]?)) -> [String]
  {
    let names = earlier.fields.map { StringSet($0) }
    guard let old = earlier.data else { return data.names.filter { names?.contains($0) ?? true }.sorted() }
    func text(_ value: JSONValue) -> String { JSONText(sorting: value).string }
    let values = StringSet(old.members.filter { names?.contains($0.name) ?? true }.map { text($0.value) })
    return data.members.filter { values.contains(text($0.value)) }.map(\.name).sorted()
  }
}
