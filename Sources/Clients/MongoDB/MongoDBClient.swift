internal import CMongoDB
internal import MemoryFiles
package import Primitives
package import SecretMemory

/// The address of a MongoDB deployment, the login, and the time limits.
package struct MongoDBSettings: Sendable {
  /// A URL as MongoDB documents it, with the password.
  package var url: SecretBytes
  /// The trusted authorities in PEM. Empty for those of the URL or the system.
  package var authorities = ""
  /// The client's certificate and its private key in PEM.
  package var certificateAndKey: SecretBytes?
  /// In milliseconds. 0 for what the URL says, or else a default.
  package var connectTimeout: Int32 = 0
  package var socketTimeout: Int32 = 0
  package var serverSelectionTimeout: Int32 = 0
  let access: OutboundAccess

  package init(url: SecretBytes, access: OutboundAccess) {
    self.url = url
    self.access = access
  }
}

/// A client over libmongoc. It connects with the first command, and again when its connection broke.
package final class MongoDBClient: @unchecked Sendable {
  // Unchecked, because only one thread at a time uses a client, but not always the same one.
  private let handle: OpaquePointer
  /// libmongoc reads these for each connection.
  private let files: [MemoryFile]
  private let check: AddressCheck

  /// False after an error of the connection.
  package private(set) var isUsable = true

  package init(_ settings: MongoDBSettings) throws(MongoDBError) {
    try MongoDBLibrary.load()
    let authorities = try Self.file(SecretBytes(copying: settings.authorities.utf8))
    let identity = try settings.certificateAndKey.flatMap { (text) throws(MongoDBError) in try Self.file(text) }
    files = [authorities, identity].compactMap(\.self)
    let check = AddressCheck(settings.access)
    self.check = check
    var error = coffer_mongodb_error()
    let handle = Self.withText(settings.url) { url in
      Self.withText(authorities?.path) { authorities in
        Self.withText(identity?.path) { identity in
          let settings = coffer_mongodb_settings(
            url: url, authorities: authorities, certificate_and_key: identity,
            connect_timeout: settings.connectTimeout, socket_timeout: settings.socketTimeout,
            server_selection_timeout: settings.serverSelectionTimeout, permits: nil, context: nil, address_refusal: nil)
          return check.open(settings, &error)
        }
      }
    }
    guard let handle else { throw MongoDBError(error) }
    self.handle = handle
  }

  deinit { coffer_mongodb_close(handle) }

  /// Nil for empty contents.
  private static func file(_ contents: SecretBytes) throws(MongoDBError) -> MemoryFile? {
    if contents.count == 0 { return nil }
    guard let file = MemoryFile(contents) else {
      throw MongoDBError(.usage, "cannot create a file in memory for a certificate")
    }
    return file
  }

  private static func withText<R>(_ text: String?, _ body: (UnsafePointer<CChar>?) -> R) -> R {
    text.map { text in text.withCString { body($0) } } ?? body(nil)
  }

  private static func withText<R>(_ text: SecretBytes, _ body: (UnsafePointer<CChar>?) -> R) -> R {
    let copy = UnsafeMutableRawBufferPointer.allocate(byteCount: text.count + 1, alignment: 1)
    defer {
      zero(copy)
      copy.deallocate()
    }
    text.withBytes { copy.copyMemory(from: $0) }
    copy[text.count] = 0
    return copy.withMemoryRebound(to: CChar.self) { body($0.baseAddress) }
  }

  /// Runs a command on the primary.
  /// - Parameter command: an object in JSON, whose first member is the command's name.
  package func run(_ command: SecretBytes, in database: String) throws(MongoDBError) {
    try run(command, in: database, response: nil)
  }

  /// The same for a command that reads. Returns the server's response in JSON.
  package func query(_ command: SecretBytes, in database: String) throws(MongoDBError) -> String {
    var response: UnsafeMutablePointer<CChar>?
    try run(command, in: database, response: &response)
    guard let response else { throw MongoDBError(.broken, "the server's response cannot be read") }
    defer { coffer_mongodb_free(response) }
    return String(cString: response)
  }

  private func run(
    _ command: SecretBytes, in database: String, response: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>?
  ) throws(MongoDBError) {
    // The rest of the name would be lost.
    if database.utf8.contains(0) { throw MongoDBError(.usage, "the database's name contains a NUL byte") }
    var error = coffer_mongodb_error()
    let status = command.withBytes { bytes in
      coffer_mongodb_run(
        handle, database, bytes.assumingMemoryBound(to: UInt8.self).baseAddress, bytes.count, response, &error)
    }
    if status == 0 { return }
    let failure = MongoDBError(error)
    if [.unreachable, .loginRefused, .broken].contains(failure.kind) { isUsable = false }
    throw failure
  }
}
