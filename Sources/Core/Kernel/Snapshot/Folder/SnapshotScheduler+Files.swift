internal import EngineAPI
package import JSONText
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
}
