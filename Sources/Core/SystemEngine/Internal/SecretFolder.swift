internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// A folder of a mount with static secrets.
struct SecretFolder {
  let mount: String
  /// Below the mount: empty, or with a slash at its end.
  let key: String
  let isVersioned: Bool

  /// The path as people write it, with a slash at its end.
  var path: String { mount + key }

  /// - Parameter endpoint: what version 2 of the engine has before the key, such as `data/`.
  func apiPath(_ endpoint: String) -> String { isVersioned ? mount + endpoint + key : path }

  func folder(_ name: String) -> SecretFolder { SecretFolder(mount: mount, key: key + name, isVersioned: isVersioned) }

  /// `complete`, or `partial` if a scan can leave out denied folders. Nil if the policies allow no scan.
  func scanExtent(_ acl: CompiledACL) -> JSONValue? {
    let path = apiPath("metadata/")
    guard acl.decide(.scan, path: path, parameters: [:], wrapTTL: nil).isAllowed else { return nil }
    return acl.closesFolders(below: path) ? "partial" : "complete"
  }

  /// The engine drops empty segments, so the policies must not see them either.
  static func normalized(_ path: String) throws(EngineError) -> String {
    let segments = path.utf8.split(separator: UInt8(ascii: "/")).map { String(Substring($0)) }
    if segments.contains(where: { $0 == "." || $0 == ".." }) { throw .invalid("path cannot contain . or ..") }
    return segments.map { $0 + "/" }.joined()
  }
}

extension SecretFolder {
  /// Nil for other engines.
  init?(topOf mount: Mount) {
    guard ["kv", "generic"].contains(mount.entry.type) else { return nil }
    self.init(mount: mount.entry.requestPath, key: "", isVersioned: mount.entry.options?["version"] == "2")
  }
}

/// Reads about static secrets for a route that needs no policy of its own. Each response is limited to what the caller
/// could get from the engine, and none contains a value.
struct SecretFolderReader {
  static let pageSize: Int = 1000

  private let call: Call
  private let namespace: Namespace
  /// Nil for root, which may read everything.
  private let access: CompiledACL?

  init(for call: Call) throws {
    let state = try call.active.state
    guard let token = try call.session.token else { throw EngineError.denied }
    self.call = call
    namespace = try call.namespace
    access = token.isRoot ? nil : try state.acl(for: token, in: call.namespace)
  }

  /// The folder at a normalized path, or the top folders of the mounts below it.
  func folders(at path: String) -> [SecretFolder] {
    namespace.mounts.all(.secret).compactMap { mount -> SecretFolder? in
      guard let top = SecretFolder(topOf: mount) else { return nil }
      if path.isEmpty || top.path.hasPrefix(path) { return top }
      return path.after(prefix: top.path).map { top.folder(String($0)) }
    }
  }

  /// One page of names. A caller who may scan the folder, but not list it, gets the keys of its subfolders, too.
  /// Without either right, the names are those in the caller's own rules.
  func names(in folder: SecretFolder, after: String) throws -> [String] {
    let path = folder.apiPath("metadata/")
    let permitted: Operation? = allows(.list, path) ? .list : allows(.scan, path) ? .scan : nil
    guard let operation = permitted else {
      return after.isEmpty ? access?.namedSubfolders(of: path) ?? [] : []
    }
    let page: JSONObject = ["after": .string(after), "limit": .int(Int64(Self.pageSize))]
    let filter = try call.origin.nameFilter(operation, path)
    let list = try namespace.ask(operation, path, page, filter: filter, for: call)
    return list?["keys"]?.arrayValue?.compactMap(\.stringValue) ?? []
  }

  func mayRead(_ name: String, in folder: SecretFolder) -> Bool { allows(.read, folder.apiPath("data/") + name) }

  /// The names of the top-level fields of the current version.
  func fieldNames(of name: String, in folder: SecretFolder) throws -> [String] {
    guard mayRead(name, in: folder) else { return [] }
    let response = try namespace.ask(.read, folder.apiPath("subkeys/") + name, ["depth": 1], for: call)
    return (folder.isVersioned ? response?["subkeys"]?.objectValue : response)?.members.map(\.name) ?? []
  }

  func metadata(of name: String, in folder: SecretFolder) throws -> JSONObject? {
    let path = folder.apiPath("metadata/") + name
    return folder.isVersioned && allows(.read, path) ? try namespace.ask(.read, path, for: call) : nil
  }

  private func allows(_ operation: AccessOperation, _ path: String) -> Bool {
    access?.decide(operation, path: path, parameters: [:], wrapTTL: nil).isAllowed ?? true
  }
}
