import JSONText
import KVRotation
import Primitives
import Rotations

/// A vendor with keys and a server with one secret. Its check uses only the key, and its revocation only the ID.
final class RotationWorld: Vendor, RotationStore {
  enum Fault: CaseIterable { case crashBefore, crashAfter, outage, responseLost }

  struct Server {
    var versions: [JSONObject] = [["id": "first", "key": "key-first"]]
    var journal: JSONObject = [:]
    var leftover = ""
    var failure: String?
    var isDue = false
  }

  let title = "secret/shop"
  var traits: VendorTraits
  let time = Locked(Timestamp(seconds: 1_800_000_000))
  var server = Server()
  var restoreID = ""
  /// The valid keys, by ID.
  var keys: StringMap<String> = ["first": "key-first", "foreign": "key-foreign"]
  /// The IDs of the keys that a rotation has created or replaced, and so has to account for.
  var accountable: StringSet = []
  var violations: [String] = []
  var checks: [String] = []
  var acceptsAnyKey = false
  var hasUnreadableHistory = false
  /// The key that each referring object has, by its path.
  var objects: StringMap<String> = [:]
  var deniedObjects: StringSet = []
  var faults: [Int: Fault] = [:]
  private(set) var keysOfObjectsAtRevocation: [String] = []
  private var calls = 0
  private var created = 0
  private var hasCrashed = false

  init(revokes: Bool = true, check: VendorTraits.Check = .request) {
    var traits = VendorTraits(kind: .key(canRevoke: revokes), check: check, revokes: revokes, fields: ["id", "key"])
    traits.checkedFields = ["key"]
    traits.revokedFields = revokes ? ["id"] : []
    traits.interval = .hours(90 * 24)
    self.traits = traits
  }

  var data: JSONObject { server.versions.last ?? [:] }
  var works: Bool { keys.values.contains(data["key"]?.stringValue ?? "") }

  func pass(_ span: TimeSpan) { time.withLock { $0 = $0 + span } }

  func issue() -> JSONObject {
    created += 1
    keys["id\(created)"] = "key-\(created)"
    return ["id": .string("id\(created)"), "key": .string("key-\(created)")]
  }

  /// Returns nil if the run has failed.
  @discardableResult
  func run(_ mode: RotationMode) -> SecretRotation? {
    (calls, hasCrashed) = (0, false)
    defer { faults = [:] }
    let environment = SecretRotation.Environment(
      clock: WallClock { [time] in time.withLock { $0 } }, random: .seeded(1), runID: "run",
      wait: { [time] end in time.withLock { $0 = end } }, warn: { _ in })
    guard var rotation = try? SecretRotation(self, self, mode, environment), (try? rotation.run()) != nil else {
      return nil
    }
    return rotation
  }

  @discardableResult
  func watch(verifies: Bool = true) -> SecretRotation? {
    run(.watch(RotationMode.Watch(grace: nil, verifies: verifies, restoreID: restoreID)))
  }

  /// Performs a request, unless the run has crashed or the request is lost. Nil if there is no response.
  private func call<R>(_ effect: () -> R) -> R? {
    calls += 1
    let fault = faults[calls]
    if fault == .crashBefore { hasCrashed = true }
    if hasCrashed || fault == .outage { return nil }
    let result = effect()
    if fault == .crashAfter { hasCrashed = true }
    return fault == nil ? result : nil
  }

  private func stored<R>(_ effect: () -> R) throws(RotationError) -> R {
    guard let result = call(effect) else { throw .store("away") }
    return result
  }

  // MARK: The vendor

  func prepare(secret: JSONObject) {}
  func apply(_ data: JSONObject, secret: JSONObject) -> ChangeResult { .refused("") }

  func makeValue(secret: JSONObject) -> NewValue {
    let value = call { () -> JSONObject in
      let value = issue()
      accountable.insert(value["id"]?.stringValue ?? "")
      return value
    }
    return value.map { .made($0) } ?? .failed(.unknown("502"))
  }

  func check(_ data: JSONObject, secret: JSONObject, as subject: CheckSubject) -> Verification {
    let key = data["key"]?.stringValue ?? ""
    checks.append(key)
    return call { acceptsAnyKey || keys.values.contains(key) ? .works : .wrong("401") } ?? .untried("502")
  }

  func revoke(_ data: JSONObject, secret: JSONObject) -> ChangeResult {
    let id = data["id"]?.stringValue ?? ""
    let result = call { () -> ChangeResult in
      keysOfObjectsAtRevocation = objects.values.sorted()
      if id == "foreign" { violations.append("a foreign key was revoked") }
      if keys[id] != nil, keys[id] == self.data["key"]?.stringValue { violations.append("the key in use was revoked") }
      return keys.removeValue(forKey: id) == nil ? .notFound("404") : .accepted
    }
    return result ?? .unknown("502")
  }

  // MARK: The server

  func readJournal() throws(RotationError) -> RotationJournal {
    try RotationJournal(.object(stored { server.journal }))
  }

  func write(_ journal: RotationJournal, fields: [String]) throws(RotationError) {
    try stored { (server.journal, server.leftover) = (journal.json, journal.leftover) }
  }

  func report(failure: String?) throws(RotationError) { try stored { server.failure = failure } }

  func readSecret() throws(RotationError) -> SecretVersion {
    try stored { SecretVersion(number: Int64(server.versions.count), data: data) }
  }

  func readVersions(after first: Int64, before version: Int64) throws(RotationError) -> [JSONObject] {
    if hasUnreadableHistory { throw .store("away") }
    return try stored { server.versions.prefix(Int(version) - 1).dropFirst(Int(first)).suffix(9) }
  }

  func write(_ new: JSONObject, after version: Int64) throws(RotationError) -> String? {
    try stored {
      accountable.formUnion(keys.filter { $0.value == data["key"]?.stringValue }.keys.sorted())
      server.versions.append(new)
      server.isDue = false
    }
    return nil
  }

  func readSchedule() throws(RotationError) -> SecretSchedule {
    let now = time.withLock { $0 }
    return try stored { SecretSchedule(due: server.isDue ? now : now + .hours(90 * 24), interval: traits.interval) }
  }

  func objection(toRotating fields: [String], of secret: SecretVersion) -> String? { nil }
  func updateCopies() -> String? { nil }
  func awaitCopies(of secret: SecretVersion, replaced: JSONObject) -> String? { nil }

  var referringObjects: [ReferringObject] {
    objects.keys.sorted().map { path in
      ReferringObject(path: path, title: "object \(path)") { [self] data in
        if deniedObjects.contains(path) { return "403" }
        return call { objects[path] = data["key"]?.stringValue } == nil ? "502" : nil
      }
    }
  }
}
