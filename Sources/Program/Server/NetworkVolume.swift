internal import Primitives
internal import RaftStore
internal import VaultMigration

/// Keeps new installations off NFS and SMB. A folder that has data only gets a warning, because its server must start.
enum NetworkVolume {
  /// Nil if the server may use the data folder.
  static func refusal(of folder: String) -> String? {
    guard FolderInspection.isNew(folder), let warning = FolderInspection.remoteFileSystemWarning(folder) else {
      return nil
    }
    // Data of a Vault that cannot be read has an error of its own.
    do { return try VaultVolume(folder: folder) == nil ? warning : nil } catch { return nil }
  }
}
