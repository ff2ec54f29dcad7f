package import Client
internal import JSONText
package import Primitives

/// Reads the configuration of a running server.
package struct ServerReader {
  private let client: APIClient
  private let unknownPath: APIClient.UnknownPath
  private let namespace: String

  /// - Parameter namespace: below that of the client.
  package init(_ client: APIClient, namespace: String = "", unknownPath: APIClient.UnknownPath = .fails) {
    self.client = client.entering(namespace).withUntrustedPaths
    self.namespace = namespace
    self.unknownPath = unknownPath
  }

  /// Reads all objects of these kinds. Other kinds need no rights.
  /// - Parameter owners: the API paths of mounts whose objects are read. Nil means all.
  package func read(_ kinds: [ObjectKind], of owners: StringSet? = nil) throws(APIError) -> ServerState {
    func isRead(_ mount: ConfigurationObject, _ types: [String]) -> Bool {
      types.contains(mount.type) && owners?.contains(mount.path) != false
    }
    var objects: [ConfigurationObject] = []
    let mounts = try self.mounts("mount", isNeeded: kinds) { if case .secretsEngine = $0 { true } else { false } }
    let methods = try self.mounts("auth_method", isNeeded: kinds) { if case .authMethod = $0 { true } else { false } }
    for kind in kinds {
      switch (kind.name, kind.owner) {
      case ("mount", _): objects += mounts
      case ("auth_method", _): objects += methods
      case ("audit_device", _): objects += try table(kind)
      case ("plugin", _): objects += try plugins(kind)
      case ("namespace", _): objects += try namespaces(kind)
      case ("group", _): objects += try GroupReader(client).groups(kind)
      case ("oidc_key", _), ("oidc_assignment", _), ("oidc_provider", _):
        objects += try OIDCReader(client).objects(kind)
      case ("pki_issuer", .secretsEngine(let types)):
        for mount in mounts where isRead(mount, types) {
          objects += try IssuerReader(client, mount: mount.name).issuers(kind)
        }
      case ("pki_default_issuer", .secretsEngine(let types)):
        for mount in mounts where isRead(mount, types) {
          objects += try IssuerReader(client, mount: mount.name).defaultIssuer(kind)
        }
      case (_, .server): objects += try read(kind, mount: "")
      case (_, .secretsEngine(let types)):
        for mount in mounts where isRead(mount, types) { objects += try read(kind, mount: mount.name) }
      case (_, .authMethod(let types)):
        for mount in methods where isRead(mount, types) { objects += try read(kind, mount: mount.name) }
      }
    }
    for index in objects.indices { objects[index].namespace = namespace }
    var state = ServerState(objects: objects)
    for mount in mounts + methods { state.mountTypes[mount.path] = mount.type }
    return state
  }

  /// Returns the server's form of a declared object, or nil if it has none.
  package func stored(_ object: ConfigurationObject) throws(APIError) -> ConfigurationObject? {
    if object.kind.isPlain { return try one(object.kind, mount: object.mount, name: object.name) }
    let all = try read([object.kind], of: object.ownerPath.map { [$0] }).objects
    let path = DeclaredPlugins(declared: [object], existing: all).storedPath(of: object)
    return all.first { $0.path == path }
  }

  /// The entries of the catalog that are not built in.
  private func plugins(_ kind: ObjectKind) throws(APIError) -> [ConfigurationObject] {
    let catalog = OfferedTypes(try client.stored("sys/plugins/catalog", unknownPath: unknownPath)?.data ?? [:])
    if catalog.registered.isEmpty { return [] }
    var mounts: [ConfigurationObject] = []
    for kind in ["mount", "auth_method"].compactMap(ObjectKinds.named) { mounts += try table(kind) }
    if catalog.registered.contains(where: { $0.name.hasPrefix("database/") }) { mounts += try connections() }
    var plugins: [ConfigurationObject] = []
    for (name, version, _) in catalog.registered {
      let query = version.isEmpty ? [] : [(name: "version", value: version)]
      guard let data = try client.stored(kind.path(mount: "", name: name), query: query)?.data else { continue }
      var plugin = ConfigurationObject(kind, name: name, fields: ServerFormat.decoded(data, kind))
      plugin.pluginMounts = mounts.filter { $0.usedPlugin == name && $0.text("plugin_version") == version }
      plugins.append(plugin)
    }
    return plugins
  }

  /// None if the token may not read them. The server still refuses to delete a plugin that one of them uses.
  private func connections() throws(APIError) -> [ConfigurationObject] {
    do throws(APIError) { return try read(["database_connection"].compactMap(ObjectKinds.named)).objects } catch {
      guard error.status == 403 else { throw error }
      return []
    }
  }

  private func mounts(
    _ name: String, isNeeded kinds: [ObjectKind], by owner: (ObjectKind.Owner) -> Bool
  ) throws(APIError) -> [ConfigurationObject] {
    guard let kind = ObjectKinds.named(name), kinds.contains(where: { $0.name == name || owner($0.owner) }) else {
      return []
    }
    return try table(kind).filter { !ServerFormat.isBuiltin(mountType: $0.fields["type"]?.stringValue ?? "") }
  }

  /// The names of the direct children that are locked.
  package func lockedNamespaces() throws(APIError) -> StringSet {
    let list = try client.listed("sys/namespaces", unknownPath: unknownPath)?.data
    let children = list?["key_info"]?.objectValue ?? [:]
    return StringSet(children.members.filter { $0.value["locked"] == .bool(true) }.map { $0.name.trimming("/") })
  }

  /// The direct children. Their names end with a slash, but they are not folders.
  private func namespaces(_ kind: ObjectKind) throws(APIError) -> [ConfigurationObject] {
    let list = try client.listed(kind.listPath(mount: ""), unknownPath: unknownPath)?.data
    return (list?["keys"]?.arrayValue ?? []).compactMap(\.stringValue).sorted().map { key in
      ConfigurationObject(
        kind, name: key.trimming("/"), fields: ServerFormat.decoded(list?["key_info"]?[key]?.objectValue ?? [:], kind))
    }
  }

  /// Objects that the server returns as one table, with a slash after each name.
  private func table(_ kind: ObjectKind) throws(APIError) -> [ConfigurationObject] {
    let data = try client.stored(kind.listPath(mount: ""))?.data ?? [:]
    return data.sorted.members.compactMap { member in
      guard let info = member.value.objectValue, member.name.hasSuffix("/") else { return nil }
      var object = ConfigurationObject(
        kind, name: String(member.name.dropLast()), fields: ServerFormat.decoded(info, kind))
      object.running = RunningPlugin(mount: member.value)
      return object
    }
  }

  private func read(_ kind: ObjectKind, mount: String) throws(APIError) -> [ConfigurationObject] {
    guard kind.hasName else { return try one(kind, mount: mount, name: "").map { [$0] } ?? [] }
    var objects: [ConfigurationObject] = []
    for name in try names(below: kind.listPath(mount: mount)) {
      if let object = try one(kind, mount: mount, name: name) { objects.append(object) }
    }
    return objects
  }

  /// Also those in folders, such as `team/app`.
  private func names(below path: String) throws(APIError) -> [String] {
    let keys = try client.listed(path, unknownPath: unknownPath)?.data?["keys"]?.arrayValue ?? []
    var found: [String] = []
    for key in keys.compactMap(\.stringValue).sorted() {
      if !key.hasSuffix("/") {
        found.append(key)
      } else if key != "/", key != "./" {
        found += try names(below: "\(path)/\(key.dropLast())").map { key + $0 }
      }
    }
    return found
  }

  private func one(_ kind: ObjectKind, mount: String, name: String) throws(APIError) -> ConfigurationObject? {
    let path = kind.path(mount: mount, name: name, template: kind.readPath)
    guard let data = try client.stored(path, unknownPath: unknownPath)?.data else { return nil }
    let object = ConfigurationObject(kind, mount: mount, name: name, fields: ServerFormat.decoded(data, kind))
    // A configuration that was never written can look like one with all defaults.
    return kind.hasName || kind.existsOnlyIfWritten || object.hasSettings ? object : nil
  }

  /// The versions of secrets that were sent.
  package func secretVersions(_ store: VersionStore) throws(APIError) -> StringMap<Int64> {
    let secret = try client.stored("\(store.mount)/data/\(store.path)")
    var versions: StringMap<Int64> = [:]
    for member in secret?.data?["data"]?.objectValue?.members ?? [] { versions[member.name] = member.value.int64Value }
    return versions
  }
}
