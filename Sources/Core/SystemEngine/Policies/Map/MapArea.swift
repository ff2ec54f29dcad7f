internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// A part of the paths that a map covers: secrets of one KV engine, by the names that people use, or all other paths.
struct MapArea {
  private static let foldersOfVersion2: [String] = ["data/", "metadata/", "delete/", "undelete/", "destroy/"]

  /// Nil for the paths outside KV engines.
  let mount: Mount?
  /// One path below the mount, or a folder.
  let scope: String

  var point: String { mount?.entry.requestPath ?? "" }
  /// Where rules name the paths of the area. Requests for values use the first.
  var prefixes: [String] { mount?.isVersionedKV == true ? Self.foldersOfVersion2.map { point + $0 } : [point] }

  static func ofSecrets(in namespace: Namespace) -> [MapArea] {
    namespace.mounts.all(.secret).filter { $0.entry.type == "kv" }.map { MapArea(mount: $0, scope: "") }
  }

  static func all(in namespace: Namespace) -> [MapArea] { ofSecrets(in: namespace) + [MapArea(mount: nil, scope: "")] }

  /// What somebody can mean by a path. A folder is often typed without its slash.
  static func all(at path: String, _ call: Call) throws -> [MapArea] {
    let namespace = try call.namespace
    guard let mount = namespace.mounts.resolve(path.hasSuffix("/") ? path : path + "/")?.mount else {
      throw EngineError.invalid("nothing is mounted at this path")
    }
    let key = path.after(prefix: mount.entry.requestPath).map(String.init) ?? ""
    guard mount.entry.type == "kv" else { return [MapArea(mount: nil, scope: mount.entry.requestPath + key)] }
    let named = MapArea(mount: mount, scope: key)
    if key.isEmpty || key.hasSuffix("/") { return [named] }
    let folder = MapArea(mount: mount, scope: key + "/")
    let listed = mount.entry.requestPath + (mount.isVersionedKV ? "metadata/" : "") + folder.scope
    guard try call.session.wouldAllow(.list, path: listed) else { return [named, folder] }
    let isFolder = try namespace.ask(.list, listed, ["limit": 1], for: call)?.texts("keys").isEmpty == false
    return isFolder ? [named, folder] : [named]
  }

  /// The requests that read or change what is at a place. Empty if another area has the place.
  func actions(at sample: String, _ call: Call) throws -> [PathAction] {
    let path = (prefixes.first ?? "") + sample
    guard mount == nil else { return ((try? PathAction.all(at: path, call)) ?? []).filter { !$0.access.listsNames } }
    if try call.namespace.mounts.resolve(path)?.mount.entry.type == "kv" { return [] }
    let actions = try (try? PathAction.all(at: path, call)) ?? PathAction.each(at: path, in: call.session)
    return path.hasSuffix("/") ? actions.filter(\.access.listsNames) : actions
  }
}
