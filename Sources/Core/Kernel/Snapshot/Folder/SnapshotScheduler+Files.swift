internal import EngineAPI
package import JSONText
internal import Primitives
internal import SnapshotStorageAPI

extension SnapshotScheduler {
  private static let maxListedFiles: Int = 1000

  /// The newest snapshots in a schedule's folder, as their names describe them. Nil if there is no such schedule.
  package func files(of name: String) throws -> [JSONValue]? {
    guard let storage = try schedule(name).map(storage) else { return nil }
    let files: [SnapshotName]
    do { files = try SnapshotFolder(storage).names().compactMap { SnapshotName($0) } } catch let error
      as SnapshotStorageError
    {
      throw EngineError(status: 502, messages: [error.description])
    }
    return files.sorted { $0.time > $1.time }.prefix(Self.maxListedFiles).map { file in
      [
        "url": .string(storage.url(of: file.text)), "time": .string(file.time.rfc3339),
        "cluster": .string(file.cluster ?? ""), "is_of_this_cluster": .bool(file.cluster == upload.tag),
      ]
    }
  }
}
