internal import EngineAPI
internal import JSONText
internal import Primitives

/// The route that says which fields each version of a secret has changed, without revealing a value.
extension VersionedSecrets {
  private static let knownAt: Field<String> = .string(
    "known_at", "A time in RFC 3339. The response then says which current values the secret had by that time.")
  private static let maxComparedVersions: Int = 50

  static let changesRoute: Route<VersionedSecrets> = Route(
    "field-changes/{path...}", traits: [.hidden, .noPolicy], fields: [Fields.path.description, knownAt.description],
    summary: "The fields that each of the last versions has added, changed and removed",
    help: "Needs read on the secret's metadata, and on its data or subkeys.",
    permits: { try may(.read, "metadata/", $0) && (may(.read, "data/", $0) || may(.read, "subkeys/", $0)) },
    [.read: upgradeFirst { engine, call in try engine.readChanges(call) }])

  private func readChanges(_ call: Call) throws -> Reply {
    let key = try Self.key(call)
    guard let metadata = try storage.get(Self.metadataKey(key)).map({ try Self.metadata($0.bytes) }) else {
      return .none
    }
    let versions = try zip(metadata.numbers, metadata.versions).suffix(Self.maxComparedVersions).map { number, state in
      let bytes = state.isReadable(at: call.now) ? try json(key, number, metadata) : nil
      return (
        number: number, created: state.created,
        data: try bytes.flatMap { try JSONText(trusted: $0).parsed().objectValue }
      )
    }
    var rows: JSONObject = [:]
    // Without its predecessor, nothing is known of what a version has changed.
    var previous: JSONObject? = versions.first?.number == 1 ? [:] : nil
    for version in versions {
      defer { previous = version.data }
      guard let old = previous, let new = version.data else { continue }
      rows[String(version.number)] = [
        "added": .strings(new.names.filter { old[$0] == nil }),
        "removed": .strings(old.names.filter { new[$0] == nil }),
        "changed": .strings(new.names.filter { old[$0] != nil && old[$0] != new[$0] }),
      ]
    }
    var data: JSONObject = ["current_version": .int(metadata.current), "versions": .object(rows)]
    if let text = try call[Self.knownAt] {
      guard let time = Timestamp(rfc3339: text) else {
        throw EngineError.invalid("known_at must be a time in RFC 3339")
      }
      // The oldest readable version stands in for earlier ones that are gone.
      let readable = versions.filter { $0.data != nil }
      let known = (readable.filter { $0.created <= time } + readable.prefix(1)).compactMap(\.data)
      let current = readable.last?.data ?? [:]
      let unchanged = current.members.filter { field in
        known.contains { $0.members.contains { $0.value == field.value } }
      }
      data["known_fields"] = .strings(unchanged.map(\.name))
      data["new_fields"] = .strings(current.names.filter { name in !unchanged.contains { $0.name == name } })
    }
    return .data(data)
  }
}
