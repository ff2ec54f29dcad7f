package import EngineAPI
internal import HCL
internal import JSONText
package import Primitives

/// Finds the changes that make a server equal to a declared configuration. It reads nothing and changes nothing.
package struct Comparison: Sendable {
  /// Whether objects are deleted that the files do not declare. Only kinds count that the files contain.
  package var deletesUndeclared = false
  /// Mounts and other objects with data that may be deleted: `kvv2`, `auth/oidc`, `audit/file`, `transit/keys/a`.
  package var destroyable: StringSet = []

  /// Whether policies stay that the caller or an emergency access needs.
  package var keepsPoliciesOfLogins = false

  /// Applications that may overwrite objects which they have not made.
  package var adopting: StringSet = []

  /// Whether values that a person would have to enter get placeholders.
  package var fillsPlaceholders = false

  /// They know which settings contradict each other.
  package var engineTypes: [EngineType] = []

  package init() {}

  /// Whether objects can be deleted. Then those of undeclared mounts count, too.
  package var deletesObjects: Bool { deletesUndeclared || !destroyable.isEmpty }

  /// The kinds whose objects have to be read from the server.
  package func kinds(for declared: DeclaredConfiguration) -> [ObjectKind] {
    var names = StringSet(declared.objects.map(\.kind.name))
    if !declared.secrets.isEmpty { names.insert("mount") }
    return ObjectKinds.all.filter { names.contains($0.name) || mayDestroy($0) }
  }

  /// Not every server has namespaces, and no tenant has audit devices. So these are read only if they are named.
  private func mayDestroy(_ kind: ObjectKind) -> Bool {
    switch kind.name {
    case "namespace": destroyable.contains { $0.hasPrefix("sys/namespaces/") }
    case "plugin": destroyable.contains { $0.hasPrefix("sys/plugins/catalog/") }
    case "audit_device": destroyable.contains { $0.hasPrefix("audit/") || $0.hasPrefix("sys/audit/") }
    default: !destroyable.isEmpty && kind.holdsData
    }
  }

  /// The options for a namespace below the command's. Flags name its objects with its path before them.
  package func inside(_ namespace: String) -> Comparison {
    var options = self
    options.destroyable = StringSet(destroyable.compactMap { $0.after(prefix: namespace).map { String($0) } })
    options.adopting = StringSet(adopting.compactMap { $0.after(prefix: namespace).map { String($0) } })
    return options
  }

  /// In the order in which they must be made.
  package func changes(_ declared: [ConfigurationObject], _ server: ServerState) -> [Change] {
    let existing = StringMap(server.objects.map { ($0.path, $0) }) { $1 }
    var mountTypes = server.mountTypes
    for object in declared where object.kind.name == "mount" || object.kind.name == "auth_method" {
      mountTypes[object.path] = object.type
    }
    let groups = StringSet((declared + server.objects).filter { $0.kind.name == "group" }.map(\.name))
    let connections = DatabaseConnections(declared: declared, existing: server.objects)
    let adoption = Adoption(declared: declared, existing: existing)
    let plugins = DeclaredPlugins(declared: declared, existing: server.objects)
    var changes: [Change] = []
    for object in ObjectOrder.sorted(declared).map({ plugins.completed($0).keepingNotes(of: existing[$0.path]) })
    where !object.isOutline {
      let recorded = server.secretVersions[object.path] ?? 1
      let previous = existing[plugins.storedPath(of: object)]
      guard var change = change(of: object, from: previous, secretVersion: recorded, plugins) else { continue }
      change.program = plugins.program(of: object)
      if let path = object.ownerPath, !Self.accepts(object.kind, mountTypes[path]) {
        change.refusal = "there is no mount at \"\(object.mount)\" that has such objects. Declare it, too"
      }
      change.refusal = change.refusal ?? missing(change, groups) ?? withoutKey(change)
      if !plugins.provide(for: object) { change.refusal = change.refusal ?? unsupported(change, server.catalog) }
      change.refusal = change.refusal ?? occupied(change, mountTypes) ?? connections.refusal(change)
      change.refusal =
        change.refusal
        ?? change.contradiction(mountType: object.ownerPath.flatMap { mountTypes[$0] }, among: engineTypes)
      changes.append(change)
    }
    changes += deletions(declared, server, plugins)
    return changes.map { change in
      var change = change
      change.refusal = change.refusal ?? plugins.refusal(change, after: changes)
      if change.refusal == nil, change.action != .delete, !adopting.contains(change.object.app) {
        change.refuse(foreign: adoption.foreignObjects(of: change))
      }
      return change
    }
  }

  private static func accepts(_ kind: ObjectKind, _ type: String?) -> Bool {
    switch kind.owner {
    case .server: true
    case .secretsEngine(let types), .authMethod(let types): type.map { types.contains($0) } ?? false
    }
  }

  // MARK: What the server would refuse

  private func unsupported(_ change: Change, _ catalog: OfferedTypes) -> String? {
    let isNew = change.action == .create || change.action == .replace
    let hasOtherPlugin = change.fields.contains { ["plugin_name", "plugin_version"].contains($0.field) }
    return isNew || hasOtherPlugin ? catalog.refusal(change.object) : nil
  }

  /// A mount cannot be above or below another one.
  private func occupied(_ change: Change, _ mountTypes: StringMap<String>) -> String? {
    let object = change.object
    guard change.action == .create, ["mount", "auth_method"].contains(object.kind.name) else { return nil }
    func isInside(_ inner: String, _ outer: String) -> Bool { (inner + "/").utf8.starts(with: (outer + "/").utf8) }
    let reserved = object.kind.name == "mount" ? ["audit", "auth", "cubbyhole", "identity", "sys"] : ["token"]
    if let name = reserved.first(where: { isInside(object.name, $0) }) {
      return "the server reserves the path \"\(name)\""
    }
    let overlapping = mountTypes.keys.filter {
      $0 != object.path && (isInside($0, object.path) || isInside(object.path, $0))
    }
    guard let other = overlapping.min() else { return nil }
    let folder = object.kind.listPath(mount: "") + "/"
    return "its path overlaps with \(HCLText.quoted(String(other.dropFirst(folder.count))))"
  }

  private func missing(_ change: Change, _ groups: StringSet) -> String? {
    guard change.object.kind.name == "group" else { return nil }
    let members = (change.object.fields["member_groups"]?.arrayValue ?? []).compactMap(\.stringValue)
    return members.first { !groups.contains($0) && !$0.hasPrefix(IdentityNames.parent) }.map {
      "there is no group \(HCLText.quoted($0))"
    }
  }

  private func withoutKey(_ change: Change) -> String? {
    let object = change.object
    guard object.kind.name == "pki_issuer", change.action == .create, object.references.isEmpty,
      object.canonical("certificate") == ""
    else { return nil }
    return "the server has no such issuer, and files cannot contain its key. Create the issuer first, or set "
      + "\"pem_bundle\" to a reference"
  }

  // MARK: Declared objects

  private func change(
    of object: ConfigurationObject, from previous: ConfigurationObject?, secretVersion: Int64,
    _ plugins: DeclaredPlugins
  ) -> Change? {
    var fields = fieldChanges(previous, object)
    guard let previous else {
      return Change(
        action: .create, object: object, previous: nil, fields: fields, sendsSecrets: !object.references.isEmpty)
    }
    fields += plugins.runningChanges(previous, object)
    // Each registration replaces the variables of a plugin. The server never changes them, so none is outdated.
    let replacesSecrets = object.kind.name == "plugin" && !fields.isEmpty
    let lacksMember = object.references.contains { name, _ in
      guard let member = object.kind.member(name), object.kind.disclosures[name] != .unreadable else { return false }
      return previous.fields[member.field.name]?[member.name] == .none
    }
    let sendsSecrets = !object.references.isEmpty && (object.version > secretVersion || replacesSecrets || lacksMember)
    if fields.isEmpty && !sendsSecrets { return nil }
    let isFixed = (fields.map(\.field) + (sendsSecrets ? object.references.map(\.field) : [])).contains(
      where: object.kind.isFixed)
    var change = Change(
      action: isFixed ? .replace : .update, object: object, previous: previous, fields: fields,
      sendsSecrets: isFixed ? !object.references.isEmpty : sendsSecrets)
    if isFixed {
      change.refusal = refusalToDestroy(previous, "this change needs a new object, and the old one would be deleted")
    } else if object.kind.updateClearsSecrets, !sendsSecrets,
      let secret = object.kind.fields.first(where: { Self.isSet($0, object, previous) })
    {
      change.refusal =
        "the server deletes \(secret.name) when it updates this object. Set or raise its \"version\", so that the "
        + "secret is sent again"
    }
    return change
  }

  private static func isSet(_ field: ObjectField, _ object: ConfigurationObject, _ previous: ConfigurationObject)
    -> Bool
  {
    guard case .secret(let mark) = field.type else { return false }
    return object.references.contains { $0.field == field.name } || previous.hasSecret(markedBy: mark)
  }

  private func fieldChanges(_ previous: ConfigurationObject?, _ object: ConfigurationObject) -> [FieldChange] {
    object.allFields(with: previous).compactMap { field in
      if field.isSecret || field.isTransient { return nil }
      if object.references.contains(where: { $0.field == field.name }) { return nil }
      if field.isComputed || field.isOptional, object.fields[field.name] == nil { return nil }
      var old = previous.map { $0.canonical(field) } ?? field.defaultValue
      if var members = old.objectValue {
        for name in object.referencedMembers(of: field) { members[name] = nil }
        old = .object(members)
      }
      let new = object.canonical(field)
      return old == new ? nil : FieldChange(field: field.name, type: field.type, old: old, new: new)
    }
  }

  // MARK: Other objects

  private func deletions(
    _ declared: [ConfigurationObject], _ server: ServerState, _ plugins: DeclaredPlugins
  ) -> [Change] {
    let kinds = StringSet(declared.map(\.kind.name))
    // A mount stays if it has declared objects.
    let paths = StringSet(declared.map(plugins.storedPath)).union(declared.compactMap(\.ownerPath))
    let extra = server.objects.filter { object in
      object.kind.hasName && !paths.contains(object.path) && !object.kind.builtinNames.contains(object.name)
        && object.isAddressable && (deletesUndeclared && kinds.contains(object.kind.name) || isDestroyable(object))
    }
    let mounts = StringSet(extra.map(\.path))
    return ObjectOrder.sorted(extra).reversed().compactMap { object in
      // Objects disappear with their mount.
      if let owner = object.ownerPath, mounts.contains(owner) { return nil }
      var change = Change(deleting: object)
      if object.kind.holdsData { change.refusal = refusalToDestroy(object, "its data would be deleted") }
      return change
    }
  }

  /// Whether `-allow-destroy` names the object.
  package func isDestroyable(_ object: ConfigurationObject) -> Bool {
    destroyable.contains(object.path) || destroyable.contains(object.shortPath)
  }

  private func refusalToDestroy(_ object: ConfigurationObject, _ reason: String) -> String? {
    isDestroyable(object) ? nil : "\(reason). Allow this with -allow-destroy=\(object.namespace)\(object.shortPath)"
  }
}

extension ConfigurationObject {
  /// The path as commands take it: `auth/kubernetes` instead of `sys/auth/kubernetes`.
  package var shortPath: String {
    switch kind.name {
    case "mount": name
    case "auth_method": "auth/\(name)"
    case "audit_device": "audit/\(name)"
    default: path
    }
  }
}
