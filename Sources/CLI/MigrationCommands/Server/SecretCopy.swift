internal import Client
internal import Commands
internal import JSONText
internal import Primitives

/// Copies the secrets of a KV mount, and compares them afterwards. Versions keep their numbers, and stay deleted or
/// destroyed.
struct SecretCopy {
  let copy: ServerCopy
  let root: KVPath
  private var target: CopiedServer { copy.target }

  func run() throws {
    if root.isVersioned {
      try awaitMount()
      // It limits the number of versions, so it comes first.
      try copy.copyRecord(root.mount + "/config")
    }
    var isListed = true
    let keys = try KVTree(root: root, client: copy.source.client).keys(below: "", copy.call) { path in
      isListed = false
      copy.log.difference("the token of the old server may not list \(path)")
    }
    let mount: JSONObject = root.isVersioned ? (try? target.read(root.mount + "/config")) ?? [:] : [:]
    for (index, key) in keys.enumerated() {
      copy.call.environment.showProgress("Copying \(root.mount)/", done: index, of: keys.count)
      try copy.step { if root.isVersioned { try copyVersioned(key, below: mount) } else { try copyPlain(key) } }
    }
    guard isListed else { return }
    let copied = StringSet(keys)
    for key in try KVTree(root: root, client: target.client).visibleKeys(below: "", copy.call)
    where !copied.contains(key) {
      copy.log.difference("\(name(key)) exists only on the new server")
    }
  }

  /// Vault refuses requests while it prepares a new mount.
  private func awaitMount() throws {
    for _ in 0..<150 {
      do {
        _ = try target.read(root.mount + "/config")
        return
      } catch let refusal as CopiedServer.Refusal {
        guard refusal.code == .mountIsUpgrading else { return }
        copy.call.environment.sleep(.milliseconds(200))
      }
    }
  }

  private func copyPlain(_ key: String) throws {
    let path = root.api("data", key)
    guard let value = try copy.source.read(path) else { return }
    let existing = try target.read(path)
    if existing == value { return finish(key, isEqual: true) }
    if existing != nil, !copy.replaces { return leave(key, because: "it has another value") }
    try target.write(path, value)
    finish(key, isEqual: try target.read(path) == value)
  }

  /// - Parameter mount: the configuration on the new server.
  private func copyVersioned(_ key: String, below mount: JSONObject) throws {
    func readOriginal(_ path: String, version: Int64?) throws -> JSONObject? {
      let data = try copy.source.read(path, version: version)
      if data?["metadata_cas_required"] == true { copy.log.difference("\(name(key)) has lost metadata_cas_required") }
      return data
    }
    guard var original = try SecretHistory.read(key, in: root, get: readOriginal) else { return }
    for (field, none) in Self.limits(in: original.settings, overriddenBy: mount) {
      original.settings[field] = none
      copy.log.note("\(name(key)): \(field) was left out, because the mount's config overrides it")
    }
    func read() throws -> SecretHistory? { try SecretHistory.read(key, in: root, get: target.read) }
    var history = try read()
    if let conflict = history?.conflict(with: original) {
      guard copy.replaces else { return leave(key, because: conflict) }
      try target.delete(root.api("metadata", key))
      history = nil
    }
    if history?.current != original.current || history?.settings != original.settings {
      try append(original, after: history?.current ?? 0, to: key, below: mount)
      history = try read()
    }
    if let written = history, try repeatDeletions(of: original, in: written, key) { history = try read() }
    finish(key, isEqual: history?.isCopy(of: original) == true)
  }

  /// They have no effect, so the new server refuses them. Each comes with its value for "not set".
  private static func limits(in settings: JSONObject, overriddenBy mount: JSONObject) -> [(String, JSONValue)] {
    var found: [(String, JSONValue)] = []
    if let own = settings["max_versions"]?.int64Value, own > 0, own < mount["max_versions"]?.int64Value ?? 0 {
      found.append(("max_versions", .int(0)))
    }
    if let own = settings["delete_version_after"]?.stringValue, own != "0s",
      mount["delete_version_after"]?.stringValue?.hasPrefix("-") == true
    {
      found.append(("delete_version_after", "0s"))
    }
    return found
  }

  /// Writes the versions after `last`, and the settings.
  private func append(_ original: SecretHistory, after last: Int64, to key: String, below mount: JSONObject) throws {
    // A lower limit only takes effect with the next write, so the original can have more versions than it allows.
    var settings = original.settings
    if original.versions.count > 1 {
      settings["max_versions"] = .int(max(Int64(original.versions.count), mount["max_versions"]?.int64Value ?? 0))
    }
    try target.write(root.api("metadata", key), settings)
    for previous in stride(from: last, to: original.current, by: 1) {
      var value = SecretHistory.placeholder
      if case .readable(let data) = original.versions[previous + 1] { value = data }
      // Check-and-set fails if another client has written in between.
      try target.write(root.api("data", key), ["data": .object(value), "options": ["cas": .int(previous)]])
    }
    if settings != original.settings { try target.write(root.api("metadata", key), original.settings) }
  }

  /// Returns whether it has changed anything.
  private func repeatDeletions(of original: SecretHistory, in history: SecretHistory, _ key: String) throws -> Bool {
    var deleted: [Int64] = []
    var destroyed: [Int64] = []
    for number in history.numbers where history.versions[number] != .destroyed {
      switch original.versions[number] {
      case .readable: break
      case .deleted: if history.isReadable(number) { deleted.append(number) }
      case .destroyed: destroyed.append(number)
      case nil: if history.versions[number] == .readable(SecretHistory.placeholder) { destroyed.append(number) }
      }
    }
    for (area, numbers) in [("delete", deleted), ("destroy", destroyed)] where !numbers.isEmpty {
      try target.write(root.api(area, key), ["versions": .array(numbers.map { .int($0) })])
    }
    let empty = deleted.filter { !history.hasValue($0) }.map { String($0) }
    if !empty.isEmpty {
      copy.log.note(
        "\(name(key)): deleted versions cannot be read, so they are empty if you undelete them: "
          + empty.joined(separator: ", "))
    }
    return !deleted.isEmpty || !destroyed.isEmpty
  }

  private func name(_ key: String) -> String { root.mount + "/" + key }

  private func leave(_ key: String, because reason: String) {
    copy.log.difference("\(name(key)) was not changed on the new server, because \(reason): -force replaces it")
  }

  private func finish(_ key: String, isEqual: Bool) {
    if isEqual { copy.log.count("secrets") } else { copy.log.difference("\(name(key)) is not the same after the copy") }
  }
}
