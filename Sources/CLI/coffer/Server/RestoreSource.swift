internal import CommandFramework
internal import HTTPClientAPI
internal import Kernel
internal import Primitives
internal import ServerLogging
internal import StorageAPI

/// The snapshot from which a new server starts.
struct RestoreSource {
  /// The path of a file, or a URL with the scheme `file`, `s3`, `https` or `http`.
  let url: String
  let environment: StringMap<String>
  let http: any HTTPClient

  /// Writes the snapshot into the storage. Does nothing if the storage has data, so the flag can stay in the command of a
  /// service.
  func fill(_ store: any PhysicalStore, log: Logger) throws {
    guard try store.list("", after: nil, limit: 1).isEmpty else {
      return log.info("the storage has data, so no snapshot is restored")
    }
    var snapshot = SnapshotImport()
    do {
      try read { try snapshot.read($0) }
      let count = try snapshot.finish(into: store)
      log.info("started from a snapshot", [("keys", "\(count)")])
    } catch { throw CommandFailure.local("Error restoring \(withoutQuery): \(error)") }
  }

  /// The query of a signed URL is a secret.
  private var withoutQuery: String {
    String(decoding: url.utf8.prefix { $0 != UInt8(ascii: "?") }, as: UTF8.self)
  }

  private func read(_ receive: (ArraySlice<UInt8>) throws -> Void) throws {
    if url.hasPrefix("s3://") {
      return try SnapshotStorages(environment: environment, http: http).readObject(url, receive: receive)
    }
    var failure: (any Error)?
    let take: (ArraySlice<UInt8>) -> Bool = { piece in
      do {
        try receive(piece)
        return true
      } catch {
        failure = error
        return false
      }
    }
    if url.hasPrefix("https://") || url.hasPrefix("http://") {
      var request = OutboundRequest("GET", url)
      request.limits.total = nil
      request.limits.idle = .seconds(30)
      request.maxRedirects = 3
      let response = try http.stream(request, receive: take)
      if failure == nil && !(200..<300).contains(response.status) {
        throw CommandFailure.local("the server answered with status \(response.status)")
      }
    } else {
      let path = url.hasPrefix("file://") ? String(url.dropFirst(7)) : url
      try FileAccess.system.stream(path, take).get()
    }
    if let failure { throw failure }
  }
}
