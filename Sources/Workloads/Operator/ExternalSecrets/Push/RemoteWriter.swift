internal import JSONText
internal import Primitives
internal import Reconciliation
internal import SecretMemory

/// Writes secrets to a store. It changes only those that carry the mark of this operator or of the External Secrets
/// Operator, and writes no version without a change.
struct RemoteWriter {
  private static let mark = JSONObject([("managed-by", JSONValue.string("external-secrets"))])
  /// Version 1 of the engine has no metadata, so the mark is in the data.
  private static let markField = "custom_metadata"
  private static let maxTries = 5

  let attempt: Attempt
  let store: StoreAccess

  private var isVersioned: Bool { store.provider.version == .v2 }

  private struct Remote {
    var fields: JSONObject
    var exists: Bool
    /// For check-and-set.
    var version: Int64
    /// Somebody else has written it.
    var isForeign: Bool = false
    /// Tells the secret from one at the same path of another server. Only version 2 of the engine has it.
    var created: String = ""
  }

  func push(_ entries: [PushEntry], of data: SecretData, onlyIfAbsent: Bool) throws(Interruption) {
    // Entries for the same secret become one version.
    var keys: [String] = []
    for entry in entries where !keys.contains(entry.remoteKey) { keys.append(entry.remoteKey) }
    for key in keys {
      let entries = entries.filter { $0.remoteKey == key }
      var remote = try read(try place(of: key))
      for tries in 1...Self.maxTries {
        do throws(Interruption) {
          try update(key, remote, entries, of: data, onlyIfAbsent: onlyIfAbsent)
          break
        } catch {
          // Another resource can write other properties of the same secret at the same time. Check-and-set then fails,
          // and the secret has another version.
          guard case .server(.refused(400, _)) = error, tries < Self.maxTries else { throw error }
          let outdated = remote.version
          remote = try read(try place(of: key))
          if remote.version == outdated { throw error }
        }
      }
    }
  }

  private func update(
    _ key: String, _ remote: Remote, _ entries: [PushEntry], of data: SecretData, onlyIfAbsent: Bool
  ) throws(Interruption) {
    let place = try place(of: key)
    var fields = remote.fields
    for entry in entries {
      guard let property = entry.property else {
        if onlyIfAbsent && remote.exists { continue }
        fields = try whole(entry, data)
        continue
      }
      if onlyIfAbsent && remote.fields[property] != nil { continue }
      fields[property] = .string(try text(entry, data))
    }
    let isPresent = remote.exists && fields == remote.fields
    if remote.isForeign, !(onlyIfAbsent && isPresent) { throw refusal(key) }
    if !isPresent { try write(fields, place, remote) }
  }

  func delete(_ entry: PushEntry) throws(Interruption) {
    let place = try place(of: entry.remoteKey)
    let remote = try read(place)
    guard remote.exists, !remote.isForeign else { return }
    if let property = entry.property {
      var fields = remote.fields
      fields[property] = nil
      if !fields.isEmpty {
        if fields != remote.fields { try write(fields, place, remote) }
        return
      }
    }
    for path in isVersioned ? [place.data, place.metadata] : [place.data] { try send("DELETE", path) }
  }

  /// The path of a key as the root namespace names it.
  func completePath(of key: String) throws(Interruption) -> String {
    ServerRequest.completePath(try place(of: key).data, in: store.provider.namespace)
  }

  /// Whether both keys lead to one secret. A server can have several addresses, so if the addresses differ, the secrets
  /// themselves are compared.
  func isSame(_ key: String, as otherKey: String, of other: RemoteWriter) throws(Interruption) -> Bool {
    guard try completePath(of: key) == other.completePath(of: otherKey) else { return false }
    if store.login.connection.address == other.store.login.connection.address { return true }
    let own = try read(try place(of: key))
    let theirs = try other.read(try other.place(of: otherKey))
    return own.created == theirs.created && own.fields == theirs.fields
  }

  // MARK: Values

  private func whole(_ entry: PushEntry, _ data: SecretData) throws(Interruption) -> JSONObject {
    guard let key = entry.secretKey else {
      var fields: JSONObject = [:]
      for (key, value) in data.sorted(by: { $0.key < $1.key }) {
        fields[entry.restoresCharacters ? KeyConversion.restored(key) : key] = .string(try Self.text(value, of: key))
      }
      return fields
    }
    guard let object = (try? JSONParser.parse(try text(entry, data)))?.objectValue else {
      throw .failed(
        .reading, "\"\(key)\" of the Secret is not a JSON object: set remoteRef.property to write it as one field")
    }
    return object
  }

  private func text(_ entry: PushEntry, _ data: SecretData) throws(Interruption) -> String {
    guard let key = entry.secretKey else {
      return JSONText(try whole(PushEntry(whole: entry), data)).string
    }
    guard let value = data[key] else { throw .failed(.reading, "the Secret has no key \"\(key)\"") }
    return try Self.text(value, of: key)
  }

  private static func text(_ value: SecretBytes, of key: String) throws(Interruption) -> String {
    guard let text = value.withBytes({ String(validating: $0, as: UTF8.self) }) else {
      throw .failed(
        .reading,
        "\"\(key)\" of the Secret is binary: encode it with a template, as in {{ index . \"\(key)\" | b64enc }}")
    }
    return text
  }

  // MARK: The server

  private func place(of key: String) throws(Interruption) -> SecretPlace {
    let places = try checked { () throws(SyncFailure) in try store.paths.secret(key) }
    guard let place = places.first else { throw .failed(.reading, "the remoteKey is empty") }
    return place
  }

  private func read(_ place: SecretPlace) throws(Interruption) -> Remote {
    guard isVersioned else {
      guard var fields = try get(place.data) else { return Remote(fields: [:], exists: false, version: 0) }
      let isForeign = Self.isForeign(fields[Self.markField])
      fields[Self.markField] = nil
      return Remote(fields: fields, exists: true, version: 0, isForeign: isForeign)
    }
    // First the version: if somebody writes another one before the data is read, check-and-set notices it.
    guard let metadata = try get(place.metadata) else { return Remote(fields: [:], exists: false, version: 0) }
    let fields = try get(place.data)?.object("data")
    return Remote(
      fields: fields ?? [:], exists: fields != nil, version: metadata["current_version"]?.int64Value ?? 0,
      isForeign: Self.isForeign(metadata["custom_metadata"]), created: metadata.text("created_time") ?? "")
  }

  private static func isForeign(_ metadata: JSONValue?) -> Bool { metadata?["managed-by"] != mark["managed-by"] }

  private func refusal(_ key: String) -> Interruption {
    .failed(
      .reading,
      """
      secret not managed by external-secrets: \"\(key)\" of \(store.name) exists. To let this resource change it, set \
      its custom_metadata managed-by=external-secrets
      """)
  }

  private func write(_ fields: JSONObject, _ place: SecretPlace, _ remote: Remote) throws(Interruption) {
    guard isVersioned else {
      if store.provider.requiresCheckAndSet {
        throw .failed(.reading, "checkAndSet needs version v2 of the KV engine, and \(store.name) has v1")
      }
      var fields = fields
      fields[Self.markField] = .object(Self.mark)
      try send("PUT", place.data, fields)
      return
    }
    // First the mark: a secret without it could never be changed again.
    if remote.version == 0 { try send("PUT", place.metadata, ["custom_metadata": .object(Self.mark)]) }
    try send("PUT", place.data, ["data": .object(fields), "options": ["cas": .int(remote.version)]])
  }

  /// The member `data` of the response; nil if the server says that nothing is there.
  private func get(_ path: String) throws(Interruption) -> JSONObject? {
    do throws(Interruption) { return try attempt.send(store.request("GET", path)).requiredData(of: path) } catch {
      if case .server(.absent) = error { return nil }
      throw error.about(store.name)
    }
  }

  private func send(_ method: String, _ path: String, _ body: JSONObject? = nil) throws(Interruption) {
    do throws(Interruption) { _ = try attempt.send(store.request(method, path, body: body)) } catch {
      if case .server(.absent) = error, method == "DELETE" { return }
      throw error.about(store.name)
    }
  }
}
