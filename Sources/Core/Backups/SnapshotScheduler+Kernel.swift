internal import EngineAPI
package import Kernel
internal import Primitives
package import SnapshotStorageAPI

extension SnapshotScheduler: BackupService {
  /// For `Composition.backups`.
  /// - Parameter storages: where snapshots can be stored.
  package static func factory(storages: [SnapshotStorageType] = []) -> BackupService.Factory {
    { try SnapshotScheduler(context: $0, snapshots: $1, storages: storages) }
  }

  package var role: any ServerRole { claims }
  package var commits: UInt64 { unsaved.commits }
  package func hurry() { unsaved.hurry() }
  package func wake() { workers.wake() }
}

extension ActiveState {
  package var snapshotScheduler: SnapshotScheduler {
    get throws {
      guard let scheduler = backups as? SnapshotScheduler else {
        throw EngineError.invalid("this node has no schedules")
      }
      return scheduler
    }
  }

  /// The current content of the storage, as a file that is generated while it is sent.
  package func takeSnapshot() throws -> SnapshotWriter.File { try snapshotScheduler.upload.take() }
}
