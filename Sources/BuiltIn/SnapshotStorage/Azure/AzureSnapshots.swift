internal import HTTPClientAPI
internal import Primitives
package import SnapshotStorageAPI
internal import XMLText

/// Keeps snapshots in a container of Azure Blob Storage.
package struct AzureSnapshots: SnapshotStorage {
  /// Blobs are uploaded in blocks of this size. Azure allows 50,000.
  static let blockBytes = 16 << 20

  private let account: AzureAccount
  private let container: String
  private let folder: String

  package init(account: AzureAccount, container: String, folder: String) {
    self.account = account
    self.container = container
    self.folder = objectFolder(folder)
  }

  package var isBucket: Bool { true }

  package func url(of name: String) -> String { "\(account.endpoint)/\(path(name))" }

  private func path(_ name: String) -> String { "\(container)/" + PercentEncoding.encode(folder + name, keeping: "/") }

  /// The blob appears with its list of blocks. Azure deletes blocks without a list after a week.
  package func store(_ name: String, write: (_ send: ([UInt8]) throws -> Void) throws -> Void) throws {
    var blocks = UploadParts(size: Self.blockBytes)
    var ids: [String] = []
    func upload(_ bytes: [UInt8]) throws {
      // All IDs of a blob must have the same length.
      let number = String(ids.count)
      let id = Base64.encode(Array((String(repeating: "0", count: max(0, 6 - number.utf8.count)) + number).utf8))
      _ = try account.send(
        account.request("PUT", path(name), query: [("comp", "block"), ("blockid", id)], body: bytes))
      ids.append(id)
    }
    try write { bytes in try blocks.add(bytes, upload: upload) }
    try upload(blocks.rest)
    let list = "<BlockList>" + ids.map { "<Latest>\($0)</Latest>" }.joined() + "</BlockList>"
    _ = try account.send(account.request("PUT", path(name), query: [("comp", "blocklist")], body: Array(list.utf8)))
  }

  package func read(_ name: String, receive: (ArraySlice<UInt8>) throws -> Void) throws {
    try streaming(to: receive) { try account.stream(account.request("GET", path(name)), receive: $0) }
  }

  package func names(beginningWith prefix: String) throws -> [String] {
    var names: [String] = []
    var next = ""
    repeat {
      var query = [("restype", "container"), ("comp", "list"), ("prefix", folder + prefix)]
      if !next.isEmpty { query.append(("marker", next)) }
      let list = XMLDocument(try account.send(account.request("GET", container, query: query)).body)
      if list.isMalformed { throw SnapshotStorageError("the list of snapshots is malformed XML") }
      names += list.texts("Name", in: "Blob").map { String($0.dropFirst(folder.count)) }
      next = list.text("NextMarker") ?? ""
    } while !next.isEmpty
    return names
  }

  package func delete(_ name: String) throws {
    _ = try account.send(account.request("DELETE", path(name)), alsoAccepting: 404)
  }

  /// Azure deletes a version only when it is no longer the current one.
  package func purge(_ name: String) throws -> SnapshotStorageError? {
    let head = Result { try account.send(account.request("HEAD", path(name)), alsoAccepting: 404) }
    if case .failure(let error) = head, !(error is SnapshotStorageError) { throw error }
    try delete(name)
    do {
      guard let version = try head.get()[header: "x-ms-version-id"] else { return nil }
      _ = try account.send(account.request("DELETE", path(name), query: [("versionid", version)]), alsoAccepting: 404)
      return nil
    } catch { return error as? SnapshotStorageError ?? SnapshotStorageError("\(error)") }
  }

  package func objectLock() throws -> ObjectLock {
    let request = account.request("GET", container, query: [("restype", "container")])
    let response = try account.send(request, alsoAccepting: 403)
    if response.status == 403 { return .unknown }
    let locks = ["x-ms-has-immutability-policy", "x-ms-has-legal-hold"]
    return locks.contains { response[header: $0] == "true" } ? .enabled : .disabled
  }
}
