internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// Version 2: each key has metadata and several versions of its value.
final class VersionedSecrets: Engine {
  static let names: NameForm = .exact

  let context: MountContext
  var storage: StorageView { context.storage }
  /// Nil until the engine has checked whether it must upgrade values of version 1.
  private let phase: Locked<Phase?>

  private enum Phase { case upgrading, ready }

  init(context: MountContext) {
    self.context = context
    phase = Locked(nil)
  }

  static let configurationKey = "config"
  static func metadataKey(_ key: String) -> String { "m/" + key }
  static func versionKey(_ key: String, _ number: Int64) -> String { "v/\(key)/\(number)" }

  func tuned() throws { try finishUpgrade() }

  /// Completes an upgrade from version 1, if necessary. One request runs the upgrade; the others fail until it is
  /// complete.
  func finishUpgrade() throws {
    if phase.withLock({ $0 == .ready }) { return }
    let upgrade = Upgrade(context: context)
    if try upgrade.isNeeded() {
      let previous = phase.withLock { phase in
        let previous = phase
        if phase == nil { phase = .upgrading }
        return previous
      }
      if previous == .ready { return }
      if previous == .upgrading { throw KVError.upgrading }
      do { try upgrade.run() } catch {
        phase.withLock { $0 = nil }
        throw error
      }
    }
    phase.withLock { $0 = .ready }
  }

  // MARK: Shared by the handlers

  func configuration(_ transaction: inout Transaction) throws -> VersionedConfiguration {
    try Self.configuration(transaction.get(Self.configurationKey))
  }

  static func configuration(_ stored: [UInt8]?) throws -> VersionedConfiguration {
    guard let stored else { return VersionedConfiguration() }
    do { return try VersionedConfiguration(decoding: stored) } catch { throw KVError.damaged }
  }

  func metadata(_ key: String, _ transaction: inout Transaction) throws -> KeyMetadata? {
    try transaction.get(Self.metadataKey(key)).map(Self.metadata)
  }

  static func metadata(_ stored: [UInt8]) throws -> KeyMetadata {
    do { return try KeyMetadata(decoding: stored) } catch { throw KVError.damaged }
  }

  func exists(_ key: String) throws -> Bool {
    try finishUpgrade()
    return try storage.get(Self.metadataKey(key)) != nil
  }

  /// Reads a field. For writes to routes with an existence check, Vault's errors have no prefix.
  static func field<Value>(_ call: Call, _ field: Field<Value>) throws -> Value? {
    if !call.operation.isWrite { return try call[field] }
    do throws(EngineError) { return try call[field] } catch { throw error.withoutFieldPrefix }
  }

  static func author(_ call: Call, operation: String? = nil) -> Attribution? {
    guard let principal = call.principal else { return nil }
    return Attribution(
      actor: principal.displayName, clientID: principal.clientID, entityID: principal.entityID,
      operation: operation ?? (call.operation.isWrite && call.operation != .create ? "update" : call.operation.rawValue)
    )
  }

  /// The key in the path. A slash at its end is an error for writes.
  static func key(_ call: Call) throws -> String {
    let path = call.capture("path")
    let dot = UInt8(ascii: ".")
    if path.containsByte(where: { $0 == dot }), path.split(separator: "/").contains("..") { throw KVError.relativePath }
    if path.utf8.last == UInt8(ascii: "/"), call.operation.isWrite || call.operation == .patch {
      throw KVError.trailingSlash
    }
    return path
  }

  // MARK: Responses to invalid paths

  static func wrongPath(_ call: Call) -> Reply {
    let verb =
      switch call.operation {
      case .list: "list"
      case .create, .update: "put"
      case .patch: "patch"
      case .delete: "delete"
      default: "get"
      }
    return .warning(
      "Invalid path for a versioned K/V secrets engine. See the API docs for the appropriate API endpoints to use. "
        + "If using the command line, use 'vault kv \(verb)' for this operation.", status: 404)
  }

  /// The response to a patch of a missing key. Clients expect an empty body.
  static let nothingToPatch = Reply(.raw(contentType: "application/json", []), status: 404)

  static func noEndpoint(_ call: Call) throws -> Reply {
    _ = try key(call)
    return wrongPath(call)
  }

  static let rootReply = Reply.warning(
    "Non-listing operations on the root of a K/V v2 mount are not supported.", status: 404)

  static func handlers(_ handler: @escaping Route<VersionedSecrets>.Handler) -> [Operation: Route<VersionedSecrets>
    .Handler]
  {
    [.read: handler, .list: handler, .update: handler, .patch: handler, .delete: handler]
  }
}
