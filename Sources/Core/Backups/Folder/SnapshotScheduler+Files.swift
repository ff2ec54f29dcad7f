internal import EngineAPI
package import JSONText
internal import Kernel
internal import Primitives
internal import SnapshotStorageAPI

extension SnapshotScheduler {
  private static let maxListedFiles: Int = 1000

  /// The newest snapshots in a schedule's folder, as their names describe them. Nil if there is no such schedule.
  package func files(of name: String) throws -> [JSONValue]? {
    guard let storage = try schedule(name).map(storage) else { return nil }
    do {
      return try SnapshotFolder(storage).files().prefix(Self.maxListedFiles).map { file in
        var file = file
        file["is_of_this_cluster"] = .bool(file["cluster"]?.stringValue == upload.tag)
        return .object(file)
      }
    } catch let error as SnapshotStorageError { throw EngineError(status: 502, messages: [error.description]) }
  }

  /// Sends a snapshot that `files` lists. Nil if it lists none of this name.
  package func download(_ file: String, of name: String) throws
    -> (@Sendable (_ send: ([UInt8]) throws -> Void) throws -> Void)?
  {
    guard try files(of: name)?.contains(where: { $0["name"]?.stringValue == file }) == true,
      let storage = try schedule(name).map(storage)
    else { return nil }
    // Whoever can write to the folder can give any file such a name.
    do { _ = try SnapshotHead(of: file, in: storage, upTo: .origin) } catch let damage as DamagedSnapshot {
      throw EngineError.invalid(damage.description)
    } catch let error as SnapshotStorageError { throw EngineError(status: 502, messages: [error.description]) }
    return { send in try storage.read(file) { try send(Array($0)) } }
  }
}
