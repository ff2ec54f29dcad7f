internal import JSONText
internal import Kernel
internal import Primitives
internal import SecretMemory
internal import SnapshotStorageAPI

/// Reads and writes the objects of the claim protocol in one folder of a bucket.
struct ClaimFolder {
  private static let maxBytes: Int = 256

  let storage: any SnapshotStorage
  /// See `SnapshotName.tag`.
  let tag: String
  /// Authenticates a message with the cluster's keys. Nil for a server that has none yet.
  var mac: (([UInt8]) throws -> [UInt8])?

  /// One request. Nothing in the result is verified.
  func list() throws -> ClaimListing {
    let names = try storage.names(beginningWith: ClaimObject.prefix(ofCluster: tag))
    return ClaimListing(objects: Set(names.compactMap { ClaimObject(name: $0, ofCluster: tag) }))
  }

  func url(of object: ClaimObject) -> String { storage.url(of: object.name(ofCluster: tag)) }

  func isAuthentic(_ object: ClaimObject) throws -> Bool {
    guard mac != nil else { return false }
    let name = object.name(ofCluster: tag)
    let bytes: [UInt8]?
    do { bytes = try storage.content(of: name, upTo: Self.maxBytes) } catch {
      throw SnapshotStorageError(reading: name, error)
    }
    guard let found = bytes else { return false }
    return constantTimeEqual(String(decoding: found, as: UTF8.self), try content(of: object))
  }

  func perform(_ action: ClaimProtocol.Action) throws {
    switch action {
    case .write(let object):
      let bytes = Array(try content(of: object).utf8)
      try storage.store(object.name(ofCluster: tag)) { try $0(bytes) }
    case .delete(let object): try storage.delete(object.name(ofCluster: tag))
    }
  }

  /// The MAC covers the place, so an object is worthless under another name, or in another folder.
  private func content(of object: ClaimObject) throws -> String {
    let code = try mac?(Array(storage.place(of: object.name(ofCluster: tag)).utf8)) ?? []
    return JSONText(["version": 1, "mac": .string(Hex.encode(code))] as JSONObject).string
  }
}
