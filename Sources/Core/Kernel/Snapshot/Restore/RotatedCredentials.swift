internal import EngineAPI
package import Primitives

/// The stored credentials of all namespaces that a restore would replace by dead ones, by their API paths.
package struct RotatedCredentials {
  /// The logins of mounts. A mount cannot repair those by itself.
  package private(set) var ownLogins: StringSet = []
  package private(set) var accounts: StringSet = []
  /// Credentials without a recorded time, and the mounts and namespaces that cannot be read.
  package private(set) var unknown: StringSet = []

  /// - Parameter time: of the snapshot. Nil counts all rotations.
  package init(in state: ActiveState, since time: Timestamp?) {
    for id in state.namespaces.ids {
      guard let folder = state.namespaces.path(of: id)?.description else { continue }
      do {
        guard let mounts = try state.namespaces.namespace(id)?.mounts else { continue }
        for mount in mounts.all(.secret) + mounts.all(.auth) {
          add(mount, at: folder + mount.entry.requestPath, since: time)
        }
      } catch { unknown.insert(folder) }
    }
  }

  private mutating func add(_ mount: Mount, at path: String, since time: Timestamp?) {
    guard let rotations = try? mount.engine.lastRotations() else {
      unknown.insert(path)
      return
    }
    for rotation in rotations {
      guard let rotated = rotation.time else {
        unknown.insert(path + rotation.path)
        continue
      }
      if let time, rotated < time { continue }
      if rotation.isOwnLogin { ownLogins.insert(path + rotation.path) } else { accounts.insert(path + rotation.path) }
    }
  }
}
