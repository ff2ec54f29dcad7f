internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// Visits the secrets and roles of a namespace that the caller could find by listing their folders.
struct ListableObjects {
  /// Returns false to stop.
  typealias Visitor = (CountedObject) throws -> Bool

  private let call: Call
  private let reader: SecretFolderReader
  private let deadline: Deadline

  init(_ call: Call, until deadline: Deadline) throws {
    self.call = call
    self.deadline = deadline
    reader = try SecretFolderReader(for: call)
  }

  /// - Parameter start: a normalized folder, or empty for all.
  /// - Returns: false if it has stopped early.
  func forEach(below start: String, _ visit: Visitor) throws -> Bool {
    let mounts = try call.namespace.mounts
    for folder in reader.folders(at: start) {
      guard let mount = mounts.mount(.secret, folder.mount), mount.useLayout != nil else { continue }
      if try !forEachSecret(below: folder, of: mount, visit) { return false }
    }
    for mount in mounts.all(.secret) + mounts.all(.auth) {
      guard case .roles(let folders)? = mount.useLayout else { continue }
      for folder in folders {
        let path = mount.entry.requestPath + folder.path
        guard let top = path.hasPrefix(start) ? "" : start.after(prefix: path).map({ String($0) }) else { continue }
        if try !forEachRole(in: folder, below: top, of: mount, visit) { return false }
      }
    }
    return true
  }

  private func forEachSecret(below top: SecretFolder, of mount: Mount, _ visit: Visitor) throws -> Bool {
    var open = [top]
    while let folder = open.popLast() {
      var subfolders: [SecretFolder] = []
      var after: String? = ""
      while let last = after {
        if deadline.hasPassed { return false }
        let names = try reader.names(in: folder, after: last)
        after = names.count == SecretFolderReader.pageSize ? names.last : nil
        subfolders += names.filter { $0.hasSuffix("/") }.map { folder.folder($0) }
        for name in names where !name.hasSuffix("/") {
          let secret = CountedObject(
            mount: mount, mountPath: folder.mount, roleFolder: nil, name: folder.key + name,
            isVersioned: folder.isVersioned)
          if try !offer(secret, to: visit) { return false }
        }
      }
      open += subfolders.reversed()
    }
    return true
  }

  /// The names of LDAP roles can have slashes.
  private func forEachRole(in folder: UseLayout.RoleFolder, below top: String, of mount: Mount, _ visit: Visitor) throws
    -> Bool
  {
    let mountPath = mount.entry.requestPath
    var open = [top]
    while let subfolder = open.popLast() {
      if deadline.hasPassed { return false }
      let path = mountPath + folder.path + subfolder
      guard try call.session.wouldAllow(.list, path: path) else { continue }
      let filter = try call.origin.nameFilter(.list, path)
      let names = try call.namespace.ask(.list, path, filter: filter, for: call)?.texts("keys") ?? []
      open += names.filter { $0.hasSuffix("/") }.reversed().map { subfolder + $0 }
      for name in names where !name.hasSuffix("/") {
        let role = CountedObject(mount: mount, mountPath: mountPath, roleFolder: folder, name: subfolder + name)
        if try !offer(role, to: visit) { return false }
      }
    }
    return true
  }

  /// A row tells more than a name, so a `deny` for a single object hides it.
  private func offer(_ object: CountedObject, to visit: Visitor) throws -> Bool {
    if deadline.hasPassed { return false }
    if try call.origin.denies(.read, object.definitionPath) { return true }
    return try visit(object)
  }
}
