internal import Primitives

/// Finds a store's secrets on the server, as the External Secrets Operator does.
///
/// Some manifests name a path at which that operator finds nothing, such as `path: kv/data` or `key: /kv/app`. So the
/// functions return several places: first the one that it reads, then what was probably meant. Read the others only
/// after a 404 or 403 for the first.
package struct SecretPaths: Sendable, Equatable {
  private let mount: String?
  private let version: VaultProvider.EngineVersion

  package init(mount: String?, version: VaultProvider.EngineVersion) {
    self.mount = mount
    self.version = version
  }

  package func secret(_ key: String) throws(SyncFailure) -> [SecretPlace] {
    try checked([read(key)] + meant(key), key)
  }

  /// The metadata of a secret, which only version 2 of the engine has. Here, a key that repeats the mount is not
  /// shortened at first.
  package func metadata(_ key: String) throws(SyncFailure) -> [SecretPlace] {
    guard version == .v2 else {
      throw SyncFailure("metadataPolicy Fetch and tags need version v2 of the KV engine, and the store has v1")
    }
    let first = mount.map { place(SecretPlace.segments($0), SecretPlace.segments(key)) } ?? read(key)
    return try checked([first, read(key)] + meant(key), key)
  }

  package func folder(_ path: String) throws(SyncFailure) -> [SecretPlace] {
    guard let mount else { throw SyncFailure("find needs provider.vault.path in the store") }
    return try checked([place(SecretPlace.segments(mount), SecretPlace.segments(path))] + meant(path), path)
  }

  private func place(_ mount: some Sequence<String>, _ path: some Sequence<String>) -> SecretPlace {
    SecretPlace(mount: Array(mount), path: Array(path), version: version)
  }

  private func read(_ key: String) -> SecretPlace {
    guard let mount else { return readWithoutMount(key) }
    var rest = Substring(key)
    if rest.hasPrefix(mount + "/") {
      rest = rest.dropFirst(mount.unicodeScalars.count + 1)
      if version == .v2 && rest.hasPrefix("data/") { rest = rest.dropFirst(5) }
    }
    return place(SecretPlace.segments(mount), SecretPlace.segments(rest))
  }

  private func readWithoutMount(_ key: String) -> SecretPlace {
    let segments = SecretPlace.segments(key)
    guard version == .v2 else { return place([], segments) }
    if key.contains("/data/"), let data = segments.firstIndex(of: "data") {
      return place(segments[..<data], segments[(data + 1)...])
    }
    // A slash at the start leaves no mount.
    let mountCount = key.hasPrefix("/") ? 0 : min(1, segments.count)
    return place(segments[..<mountCount], segments[mountCount...])
  }

  /// Other readings of mount and key: slashes at their ends do not count, the mount does not end with `data`, the key
  /// can repeat the mount, and the store's path can include a folder.
  private func meant(_ key: String) -> [SecretPlace] {
    let key = SecretPlace.segments(key)
    guard let mount else { return [readWithoutMount(key.joined(separator: "/"))] }
    let written = SecretPlace.segments(mount)
    let endsWithData = version == .v2 && written.count > 1 && written[written.count - 1] == "data"
    let engine = endsWithData ? Array(written.dropLast()) : written
    var rest = key
    for prefix in [written, engine] where rest.count == key.count && key.count > prefix.count {
      guard key.starts(with: prefix, by: { $0 == $1 }) else { continue }
      rest.removeFirst(prefix.count)
      let repeatsData = version == .v2 && prefix.count == engine.count && rest.count > 1 && rest[0] == "data"
      if repeatsData { rest.removeFirst() }
    }
    var places = [place(engine, rest)]
    if version == .v2 && engine.count > 1 { places.append(place(engine.prefix(1), engine.dropFirst() + rest)) }
    // The engine can have a folder of its own name.
    if rest.count < key.count { places.append(place(engine, key)) }
    return places
  }

  private func checked(_ places: [SecretPlace], _ key: String) throws(SyncFailure) -> [SecretPlace] {
    // A proxy would resolve these, and something else would be read.
    if places.contains(where: { ($0.mount + $0.path).contains { $0 == "." || $0 == ".." } }) {
      throw SyncFailure("the key \"\(key)\" contains . or .. as a folder")
    }
    var distinct: [SecretPlace] = []
    for place in places where !distinct.contains(where: { $0.data == place.data }) { distinct.append(place) }
    return distinct
  }
}
