internal import Cryptography
package import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The transit engine: it encrypts and signs data for clients with keys that stay on the server.
package enum Transit {
  package static let type = EngineType(
    name: "transit", mountClass: .secret, version: "v1.0.0+builtin.coffer"
  ) { context in MountedEngine(try TransitMount(context: context)) }
}

/// One mount with its keys and settings.
final class TransitMount: Engine {
  static let names: NameForm = .exact

  static let routes =
    keyRoutes + encryptionRoutes + signatureRoutes + cmacRoutes + transferRoutes + toolRoutes + settingsRoutes

  let context: MountContext
  let cache: Locked<KeyCache>
  /// Keys whose automatic rotation is running.
  private let rotating = Locked<StringSet>([])
  private let failedRotations = Locked<StringMap<FailedRotation>>([:])
  var storage: StorageView { context.storage }

  init(context: MountContext) throws {
    self.context = context
    cache = Locked(KeyCache(limit: Int(clamping: try Self.cacheSize(context.storage))))
  }

  // MARK: Keys

  static let folder = "keys/"

  func exists(_ name: String) throws -> Bool { try storage.get(Self.folder + name) != nil }

  /// Can be true for a key that was just deleted. The next `load` corrects that.
  func isCached(_ name: String) -> Bool { cache.withLock { $0.find(name) } != nil }

  /// The stored key, rotated first if that is due; nil if it does not exist.
  func load(_ name: String) throws -> LoadedKey? { try storedKey(name).map(rotatedIfDue) }

  private func storedKey(_ name: String) throws -> LoadedKey? {
    guard let stored = try storage.get(Self.folder + name) else {
      cache.withLock { $0.remove(name) }
      return nil
    }
    if let key = cache.withLock({ $0.find(name) }), key.index == stored.index { return key }
    let key = LoadedKey(name: name, record: try KeyRecordCodec.decode(stored.bytes), index: stored.index)
    cache.withLock { $0.insert(key) }
    return key
  }

  /// Changes a stored key. Returns the changed key and the result of `body`, or nil if the key does not exist.
  func change<R>(_ name: String, _ body: (inout KeyRecord) throws -> R) throws -> (key: LoadedKey, result: R)? {
    try storage.transaction { transaction in
      guard let bytes = try transaction.get(Self.folder + name) else { return nil }
      var record = try KeyRecordCodec.decode(bytes)
      let result = try body(&record)
      let encoded = KeyRecordCodec.encode(record)
      if encoded != bytes { transaction.put(Self.folder + name, encoded) }
      return (LoadedKey(name: name, record: record), result)
    }
  }

  /// Stores a new key and returns it. If another request created the key first, returns that one.
  func create(_ name: String, _ record: KeyRecord) throws -> (key: LoadedKey, isNew: Bool) {
    try storage.transaction { transaction in
      if let bytes = try transaction.get(Self.folder + name) {
        return (LoadedKey(name: name, record: try KeyRecordCodec.decode(bytes)), false)
      }
      transaction.put(Self.folder + name, KeyRecordCodec.encode(record))
      return (LoadedKey(name: name, record: record), true)
    }
  }

  /// Generates a version for the key's type and settings.
  func freshVersion(of record: KeyRecord, at now: Timestamp) throws -> KeyVersion {
    let material = try KeyMaterial.generate(record.type, size: record.keySize, random: context.random)
    var version = KeyVersion(
      created: now, hmacKey: context.random.secret(KeyVersion.hmacKeyBytes), material: material)
    if record.isConvergent { version.convergence = 3 }
    return version
  }

  /// Keys are rotated when they are used, so unused keys cost nothing and no timer is necessary.
  private func rotatedIfDue(_ key: LoadedKey) throws -> LoadedKey {
    guard key.record.rotationDue != nil else { return key }
    let now = context.clock.now()
    guard key.record.isRotationDue(at: now) else { return key }
    // Some types take long to generate. Meanwhile, other requests use the latest version.
    guard rotating.withLock({ $0.insert(key.name).inserted }) else { return key }
    defer { rotating.withLock { _ = $0.remove(key.name) } }
    if failedRotations.withLock({ $0[key.name] })?.delaysRotation(of: key.record, at: now) == true { return key }
    let fresh = try freshVersion(of: key.record, at: now)
    do {
      let changed = try change(key.name) { record in
        guard record.isRotationDue(at: now) else { return }
        record.rotate(fresh)
      }
      return changed?.key ?? key
    } catch let error as StoreError {
      // The key remains usable.
      let failure = FailedRotation(of: key.record, error: error, at: context.clock.now())
      failedRotations.withLock { $0[key.name] = failure }
      context.log("cannot rotate a key automatically; a later use retries", ["key": key.name, "error": "\(error)"])
      return key
    }
  }

  /// The keys that are too large to be rotated. Failures that are over are forgotten here.
  func problems() throws -> [EngineProblem] {
    let now = context.clock.now()
    return try failedRotations.withLock { $0 }.sorted { $0.key < $1.key }.compactMap { name, failure in
      if let record = try storedKey(name)?.record, failure.concerns(record, at: now) {
        return failure.problem(of: Self.folder + name)
      }
      failedRotations.withLock { if $0[name] == failure { $0[name] = nil } }
      return nil
    }
  }
}
