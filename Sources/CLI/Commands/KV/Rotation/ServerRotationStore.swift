internal import Client
internal import CommandFramework
internal import FieldCopies
internal import JSONText
internal import KVRotation
internal import Primitives

/// Reads and writes a rotating secret and its journal through the server's API.
final class ServerRotationStore: RotationStore {
  private static let versionsToRead: Int64 = 9

  private let session: RotationSession
  /// If nil, the journal exists only in memory.
  private let lock: JournalLock?
  /// How long the run still waits for a server that is away, as in an election or a restart. It may have the only copy
  /// of a new key, or a password that consumers need at once.
  private var secondsUntilTimeout: Int = 300

  init(_ session: RotationSession, _ lock: JournalLock?) {
    self.session = session
    self.lock = lock
  }

  var title: String { session.target.address }
  var referringObjects: [ReferringObject] { session.referringObjects }
  private var client: APIClient { session.client }
  private var dataPath: String { session.target.api("data") }

  private func retrying<R>(_ request: () throws(APIError) -> R) throws(APIError) -> R {
    while true {
      do throws(APIError) { return try request() } catch {
        var isTransient = error.status.map { $0 >= 500 || $0 == 429 } ?? false
        if case .unreachable = error { isTransient = true }
        guard isTransient, secondsUntilTimeout > 0 else { throw error }
        secondsUntilTimeout -= 1
        session.call.environment.sleep(.seconds(1))
      }
    }
  }

  private func attempt<R>(_ action: String, _ request: () throws(APIError) -> R) throws(RotationError) -> R {
    do throws(APIError) { return try retrying(request) } catch { throw .store("Error \(action): \(error)") }
  }

  // MARK: The journal

  func readJournal() throws(RotationError) -> RotationJournal {
    guard let lock else { return RotationJournal() }
    return try RotationJournal(attempt("reading the journal of \(title)", lock.read))
  }

  func write(_ journal: RotationJournal, fields: [String]) throws(RotationError) {
    var body = session.declaration.with(["journal": .object(journal.json), "leftover": .string(journal.leftover)])
    if !fields.isEmpty { body["fields"] = .strings(fields.sorted()) }
    try writeJournal(body)
  }

  func report(failure: String?) throws(RotationError) {
    if lock == nil, failure != nil { throw .store("There is no journal") }
    try writeJournal(["error": .string(failure ?? "")])
  }

  private func writeJournal(_ body: JSONObject) throws(RotationError) {
    guard let lock else { return }
    guard try attempt("writing the journal of \(title)", { () throws(APIError) in try lock.write(body) }) else {
      throw .store("Another run has taken over the rotation of this secret")
    }
  }

  // MARK: The secret

  func readSecret() throws(RotationError) -> SecretVersion {
    let current = try attempt("reading \(dataPath)") { () throws(APIError) in try client.stored(dataPath) }?.data
    let metadata = current?["metadata"]
    return SecretVersion(
      number: metadata?["version"]?.int64Value ?? 0, data: current?["data"]?.objectValue ?? [:], metadata: metadata,
      copiedFields: FieldCopy.from(title, metadata: metadata).map(\.source.field))
  }

  func readVersions(after first: Int64, before version: Int64) throws(RotationError) -> [JSONObject] {
    try stride(from: version - 1, to: max(first, version - 1 - Self.versionsToRead), by: -1).map(readVersion)
      .compactMap(\.self)
  }

  private func readVersion(_ number: Int64) throws(RotationError) -> JSONObject? {
    let query = [(name: "version", value: String(number))]
    do throws(APIError) {
      let stored = try retrying { () throws(APIError) in try client.stored(dataPath, query: query) }
      return stored?.data?["data"]?.objectValue
    } catch {
      if error.status == 403, error.isFromServer { return nil }
      throw .store("Error reading version \(number) of \(dataPath): \(error.summary)")
    }
  }

  func write(_ data: JSONObject, after version: Int64) throws(RotationError) -> String? {
    let body: JSONObject = ["data": .object(data), "options": ["cas": .int(version)]]
    do throws(APIError) { _ = try retrying { () throws(APIError) in try client.put(dataPath, body) } } catch {
      if case .needsApproval = error { throw .store("\(error)") }
      return "Error writing data to \(dataPath): \(error.summary)"
    }
    return nil
  }

  func readSchedule() throws(RotationError) -> SecretSchedule {
    let path = session.target.api("rotation-status")
    let status = try attempt("reading \(path)") { () throws(APIError) in
      try client.sendVerified(APIRequest("GET", path)).data ?? [:]
    }
    if status["due"]?.isNull == true { throw .failed("The rotation_interval of \(title) is not a time such as 90d") }
    return SecretSchedule(
      due: status["due"]?.stringValue.flatMap { Timestamp(rfc3339: $0) },
      interval: status["rotation_interval"]?.stringValue.flatMap { TimeSpan(api: $0) })
  }

  // MARK: Copies

  func objection(toRotating fields: [String], of secret: SecretVersion) -> String? {
    func marks(of address: String) -> [FieldCopy] {
      FieldCopy.into(address, metadata: secret.metadata).filter { fields.contains($0.target.field) }
    }
    if marks(of: title).isEmpty { return nil }
    // A source that the token may not read can be real.
    let own = try? session.target.inOwnNamespace(client)
    return marks(of: own?.path.address ?? title).first { copy in
      own.flatMap { try? CopiedSecret.confirms(copy, at: copy.source, area: "data", $0.client) } != false
    }.map { "\($0.target) is a copy of \($0.source). Rotate that" }
  }

  func updateCopies() -> String? { session.updateCopies().first }

  func awaitCopies(of secret: SecretVersion, replaced: JSONObject) -> String? {
    func isReplaced(_ field: String) -> Bool { replaced[field].map { $0 != secret.data[field] } ?? false }
    guard secret.copiedFields.contains(where: isReplaced) else { return nil }
    // Marks name secrets relative to their own namespace.
    let (path, client): (KVPath, APIClient)
    do throws(APIError) { (path, client) = try session.target.inOwnNamespace(self.client) } catch {
      return "The new value is published, but its copies cannot be checked: \(error.summary)"
    }
    let copies = FieldCopy.from(path.address, metadata: secret.metadata).filter {
      isReplaced($0.source.field) && (try? CopiedSecret.confirms($0, at: $0.target, area: "data", client)) != false
    }
    let lagging = CopiedSecret.lagging(copies, client, sleep: session.call.environment.sleep) {
      $1.fields?[$0.target.field]?.sortedByName == replaced[$0.source.field]?.sortedByName
    }
    guard let first = lagging.first else { return nil }
    return "The new value is published, but these copies have the old one or the token may not read them: "
      + lagging.map(\.target.description).joined(separator: ", ")
      + ". Run \"coffer config apply\". If one is not in use, remove its mark at the source: coffer kv metadata patch "
      + "-remove-custom-metadata=\(PlainText.shellWord(first.markOfSource.name)) \(PlainText.shellWord(title))"
  }
}
