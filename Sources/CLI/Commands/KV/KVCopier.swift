package import Client
package import CommandFramework
package import JSONText
internal import Primitives

/// Copies secrets, also between mounts and between versions of the engine.
package struct KVCopier {
  let call: Invocation
  let client: APIClient
  let source: KVPath
  let destination: KVPath
  /// Copies only the newest version.
  let isNewestOnly: Bool
  let overwrites: Bool

  package init(
    call: Invocation, client: APIClient, source: KVPath, destination: KVPath, isNewestOnly: Bool, overwrites: Bool
  ) {
    self.call = call
    self.client = client.withUntrustedPaths
    self.source = source
    self.destination = destination
    self.isNewestOnly = isNewestOnly
    self.overwrites = overwrites
  }

  /// The content of a secret, oldest version first.
  package struct Content {
    package var versions: [JSONObject]
    /// The newest version number of the source, to detect later writes. Nil if the engine is not versioned.
    var newest: Int64?
    /// The settings of the secret. Nil if they are not copied.
    var settings: JSONObject?
    /// Deleted versions, which could still be restored.
    var deleted: [Int64] = []

    package init(versions: [JSONObject] = [], newest: Int64? = nil, settings: JSONObject? = nil) {
      self.versions = versions
      self.newest = newest
      self.settings = settings
    }
  }

  /// Nil if the secret has no current value. A copy of its older versions would make one of them current again.
  package func read(_ key: String) throws(CommandFailure) -> Content? {
    let path = source.api("data", key)
    guard source.isVersioned else { return try get(path)?.data.map { Content(versions: [$0]) } }
    guard !isNewestOnly else {
      let secret = try get(path)
      return secret?.data?["data"]?.objectValue.map { Content(versions: [$0], newest: Self.version(secret)) }
    }
    let history = try SecretHistory.read(key, in: source) { (path, version) throws(CommandFailure) -> JSONObject? in
      try get(path, version: version)?.data
    }
    guard let history, let last = history.numbers.last, history.isReadable(last) else { return nil }
    var content = Content(newest: history.current, settings: Self.withoutDefaults(history.settings))
    for number in history.numbers {
      switch history.versions[number] {
      case .readable(let data): content.versions.append(data)
      case .deleted: content.deleted.append(number)
      case .destroyed, nil: break
      }
    }
    return content
  }

  package func write(_ content: Content, to key: String) throws(CommandFailure) {
    if try writeIfAllowed(content, to: key) { return }
    throw .remote("\(destination.api("data", key)) already exists: use -force to overwrite it")
  }

  /// False if the secret exists and must not be overwritten.
  /// - Parameter version: the newest one that the secret may have.
  package func writeIfAllowed(
    _ content: Content, to key: String, after version: Int64 = 0
  ) throws(CommandFailure) -> Bool {
    let path = destination.api("data", key)
    guard destination.isVersioned else {
      guard content.versions.count == 1, let data = content.versions.first else {
        throw .remote(
          "\(destination.mount)/ stores one version, but the secret has \(content.versions.count): use -newest")
      }
      if !overwrites, try get(path) != nil { return false }
      try put(path, data)
      try confirm(data, at: path)
      if let names = content.settings?.names, !names.isEmpty {
        call.warn("WARNING! KV Version 1 has no settings, so \(path) lacks these: \(names.joined(separator: ", "))")
      }
      return true
    }
    if version == 0, try writeAtOnce(content, to: key) { return true }
    // Check-and-set: the first write fails if the secret exists, and each later write fails if another client wrote in
    // between.
    var last: Int64? = overwrites ? nil : version
    for (index, data) in content.versions.enumerated() {
      let options: JSONObject = last.map { ["cas": .int($0)] } ?? [:]
      let body: JSONObject = ["data": .object(data), "options": .object(options)]
      let written = try call.attempt("Error writing data to \(path)") { () throws(APIError) -> Secret? in
        do throws(APIError) { return try client.sendVerified(APIRequest("PUT", path, body: body)) } catch {
          guard index == 0, !overwrites, error.code == .checkAndSetMismatch else { throw error }
          return nil
        }
      }
      guard let written else { return false }
      guard let version = written.data?["version"]?.int64Value else {
        throw .remote("Error writing data to \(path): the response contains no version")
      }
      last = version
      // Settings are written before the other versions, because they limit the number of versions.
      if index == 0, let settings = content.settings, !settings.isEmpty {
        try put(destination.api("metadata", key), settings)
      }
    }
    return true
  }

  /// Creates the secret so that no reader meets one of its old versions.
  /// - Returns: false if nothing was written: the secret exists, the request is too large, or the server is Vault.
  private func writeAtOnce(_ content: Content, to key: String) throws(CommandFailure) -> Bool {
    let settings = content.settings ?? [:]
    // These two have to be there before the versions.
    guard content.versions.count > 1, settings["max_versions"] == nil, settings["delete_version_after"] == nil else {
      return false
    }
    let path = destination.api("data", key)
    let body: JSONObject = ["history": .array(content.versions.map(JSONValue.object)), "options": ["cas": 0]]
    let written = try call.attempt("Error writing data to \(path)") { () throws(APIError) -> Secret? in
      do throws(APIError) { return try client.sendVerified(APIRequest("PUT", path, body: body)) } catch {
        guard [400, 403, 413].contains(error.status) else { throw error }
        return nil
      }
    }
    guard let written else { return false }
    guard written.data?["version"]?.int64Value == Int64(content.versions.count) else {
      throw .remote("Error writing data to \(path): the response does not confirm all versions")
    }
    if !settings.isEmpty { try put(destination.api("metadata", key), settings) }
    return true
  }

  /// Removes the source with all its versions, unless it has changed since it was read.
  func remove(_ key: String, _ content: Content) throws(CommandFailure) {
    let data = source.api("data", key)
    let current = try get(data)
    let isUnchanged =
      source.isVersioned ? Self.version(current) == content.newest : current?.data == content.versions.last
    guard isUnchanged else {
      throw .remote("\(data) was copied, but not removed, because it has changed since")
    }
    let path = source.api("metadata", key)
    _ = try call.attempt("Error deleting \(path)") { () throws(APIError) in try client.delete(path) }
  }

  /// Adds what `read`, `write` and `remove` need. The keys can end with a wildcard.
  package func require(from old: String, to new: String, removes: Bool, _ policy: inout RequiredPolicy) {
    policy.allow(.read, path: source.api("data", old))
    if source.isVersioned && !isNewestOnly { policy.allow(.read, path: source.api("metadata", old)) }
    policy.allow(.create, .update, path: destination.api("data", new))
    if !destination.isVersioned && !overwrites { policy.allow(.read, path: destination.api("data", new)) }
    if destination.isVersioned && source.isVersioned && !isNewestOnly {
      policy.allow(.create, .update, path: destination.api("metadata", new))
    }
    if removes { policy.allow(.delete, path: source.api("metadata", old)) }
  }

  private func get(_ path: String, version: Int64? = nil) throws(CommandFailure) -> Secret? {
    let query = version.map { [(name: "version", value: String($0))] } ?? []
    return try call.attempt("Error reading \(path)") { () throws(APIError) in try client.read(path, query: query) }
  }

  private func put(_ path: String, _ body: JSONObject) throws(CommandFailure) {
    _ = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try client.accepted(APIRequest("PUT", path, body: body))
    }
  }

  /// Reads a write back, because KV version 1 responds to it without content, as a proxy can. A token that may only
  /// write cannot tell the two apart.
  private func confirm(_ data: JSONObject, at path: String) throws(CommandFailure) {
    try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      let stored: JSONObject?
      do throws(APIError) { stored = try client.read(path)?.data } catch {
        if error.status == 403, error.isFromServer { return }
        throw error
      }
      guard stored.map({ JSONValue.object($0).sortedByName }) == JSONValue.object(data).sortedByName else {
        throw .malformed("the server does not have what was written; check the proxies before it")
      }
    }
  }

  private static func version(_ secret: Secret?) -> Int64? { secret?.data?["metadata"]?["version"]?.int64Value }

  private static func withoutDefaults(_ metadata: JSONObject) -> JSONObject {
    let defaults: [JSONValue] = [.null, 0, false, "0s", [:]]
    return JSONObject(members: metadata.members.filter { kvSettings.contains($0.name) && !defaults.contains($0.value) })
  }
}
