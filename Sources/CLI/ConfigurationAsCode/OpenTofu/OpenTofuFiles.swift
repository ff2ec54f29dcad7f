internal import HCL
internal import JSONText
internal import Primitives

/// Writes objects as a module for OpenTofu or Terraform, with import blocks, so that they are adopted as they are.
package struct OpenTofuFiles {
  private let objects: StringMap<ConfigurationObject>
  private let dependencies: OpenTofuDependencies
  private let variablePrefix: String
  private var blocks: [[String]] = []
  private var imports: [[String]] = []
  private var omitted: [String] = []
  private var addresses: StringSet = []
  /// The addresses of resources and data sources that others refer to, by the paths of their objects.
  private var known: StringMap<String> = [:]

  /// The resources and their imports, and the objects and fields that they cannot contain. An empty server needs no
  /// imports, so they have a file of their own.
  /// - Parameter home: as for `ExportedFiles`.
  package static func files(
    _ objects: [ConfigurationObject], home: String = ""
  ) -> (files: [SourceFile], omitted: [String]) {
    var module = OpenTofuFiles(objects, home: home)
    for part in module.select(ObjectOrder.sorted(objects)) { module.add(part) }
    let files = [("vault.tf", module.blocks), ("imports.tf", module.imports)].map { path, blocks in
      SourceFile(path: path, text: blocks.map { $0.joined(separator: "\n") + "\n" }.joined(separator: "\n"))
    }
    return (files, module.omitted)
  }

  private init(_ objects: [ConfigurationObject], home: String) {
    variablePrefix = ExportedBlock.prefix(home)
    self.objects = StringMap(objects.map { ($0.path, $0) }) { $1 }
    dependencies = OpenTofuDependencies(objects)
  }

  private struct Part {
    let object: ConfigurationObject
    let resource: OpenTofuResource
    let label: String
  }

  /// Gives an address to each object that the module can contain.
  private mutating func select(_ objects: [ConfigurationObject]) -> [Part] {
    // A configuration whose resource also is its mount replaces the resource of that mount.
    let included = StringSet(
      objects.filter { OpenTofuResource.of($0.kind)?.includesMount == true }.compactMap(\.ownerPath))
    var parts: [Part] = []
    for object in objects where !ExportedFiles.isBuiltin(object) && !included.contains(object.path) {
      guard let resource = OpenTofuResource.of(object.kind), resource.isImportable else {
        omitted.append(object.title)
        continue
      }
      if let obstacle = Self.obstacle(object) {
        omitted.append("\(object.title), because \(obstacle)")
        continue
      }
      let words = [object.mount, object.name, object.entryVersion].filter { !$0.isEmpty }
      let label = newLabel(resource.type, words.isEmpty ? "server" : words.joined(separator: "_"))
      known[object.path] = "\(resource.type).\(label)"
      if resource.includesMount, let owner = object.ownerPath { known[owner] = "\(resource.type).\(label)" }
      parts.append(Part(object: object, resource: resource, label: label))
    }
    return parts
  }

  /// Why the provider would fail with an object, or change its meaning.
  private static func obstacle(_ object: ConfigurationObject) -> String? {
    func has(_ name: String) -> Bool { object.canonical(name) != object.kind.field(name)?.defaultValue }
    guard object.isAddressable else { return "its name cannot be a part of a path" }
    switch object.kind.name {
    case "database_connection": return OpenTofuDatabase.obstacle(object)
    case "jwt_role":
      let claims = object.fields["bound_claims"]?.objectValue?.members ?? []
      let values = claims.flatMap { $0.value.arrayValue ?? [$0.value] }
      return values.contains { $0.stringValue?.contains(",") == true } ? "the provider splits claims at commas" : nil
    case "aws_config":
      return has("sts_endpoint") == has("sts_region") ? nil : "the provider needs both sts_endpoint and sts_region"
    case "aws_secrets_role":
      let hasRights = ["policy_document", "policy_arns", "role_arns", "iam_groups"].contains(where: has)
      return hasRights ? nil : "the provider needs a policy, a role or a group"
    default: return nil
    }
  }

  private mutating func add(_ part: Part) {
    let object = part.object
    let resource = part.resource
    let label = part.label
    let address = "\(resource.type).\(label)"
    // Resources of different types can have the same label, but all variables share one namespace.
    let hasSecrets = object.allFields().contains { object.hiddenPart(of: $0) != .nothing }
    var attributes = OpenTofuAttributes(resource, label: variablePrefix + (hasSecrets ? newLabel("var", label) : label))
    attributes.addIdentity(of: object)
    switch object.kind.name {
    case "auth_method": attributes.addMethod(object)
    case "database_connection":
      if let database = OpenTofuDatabase(object) { attributes.addConnection(object, database) }
    case "group":
      attributes.addFields(of: object, except: ["member_groups", "member_entities", "alias", "alias_auth_method"])
      addMembers(of: object, to: &attributes)
    default: attributes.addFields(of: object)
    }
    if resource.includesMount, let path = object.ownerPath, let mount = objects[path] {
      if mount.kind.name == "mount" { attributes.addEngine(mount) } else { attributes.addMethod(mount, with: object) }
    }
    let needed = StringSet(dependencies.paths(object).compactMap { known[$0] }.filter { $0 != address }).sorted()
    if !needed.isEmpty { attributes.add("depends_on", expression: "[\(needed.joined(separator: ", "))]") }
    omitted += attributes.omitted
    blocks += attributes.variables
    addResource(resource.type, label, id: resource.id(of: object), attributes.body)
    if !object.aliasID.isEmpty { addAlias(of: object, address) }
  }

  private mutating func addResource(_ type: String, _ label: String, id: String, _ body: [String]) {
    imports.append(OpenTofuText.block("import", ["to = \(type).\(label)", "id = \(OpenTofuText.quoted(id))"]))
    blocks.append(OpenTofuText.block("resource \"\(type)\" \"\(label)\"", body))
  }

  private mutating func newLabel(_ type: String, _ name: String) -> String {
    var label = OpenTofuText.identifier(name)
    while !addresses.insert("\(type).\(label)").inserted { label += "_" }
    return label
  }

  // MARK: Groups

  /// References instead of ids, because each server has other ids.
  private mutating func addMembers(of group: ConfigurationObject, to attributes: inout OpenTofuAttributes) {
    // Logins decide who is in an external group.
    if group.canonical("type") == "external" { return }
    func all(_ field: String) -> [String] { (group.canonical(field)?.arrayValue ?? []).compactMap(\.stringValue) }
    func names(_ field: String) -> [String] { all(field).filter { !$0.hasPrefix(IdentityNames.parent) } }
    for name in all("member_groups") + all("member_entities") where name.hasPrefix(IdentityNames.parent) {
      omitted.append("the member \(HCLText.quoted(name)) of \(group.title), which is from a namespace above")
    }
    let groups = names("member_groups").compactMap { known[group.kind.path(mount: "", name: $0)] }
    let entities = names("member_entities").map { entity($0) }
    for (name, members) in [("member_group_ids", groups), ("member_entity_ids", entities)] where !members.isEmpty {
      attributes.add(name, expression: "[" + members.map { $0 + ".id" }.joined(separator: ", ") + "]")
    }
  }

  /// The address of an entity's data source. Entities come from logins, so the module does not manage them.
  private mutating func entity(_ name: String) -> String {
    let path = "identity/entity/name/\(name)"
    let type = "vault_identity_entity"
    if let address = known[path] { return address }
    let label = newLabel(type, name)
    blocks.append(OpenTofuText.block("data \"\(type)\" \"\(label)\"", ["entity_name = \(OpenTofuText.quoted(name))"]))
    known[path] = "data.\(type).\(label)"
    return "data.\(type).\(label)"
  }

  private mutating func addAlias(of group: ConfigurationObject, _ address: String) {
    guard let path = group.fields["alias_auth_method"]?.stringValue, let method = known["sys/auth/\(path)"] else {
      return omitted.append("alias of \(group.title)")
    }
    let type = "vault_identity_group_alias"
    let label = newLabel(type, group.name)
    let name = OpenTofuText.quoted(group.fields["alias"]?.stringValue ?? "")
    addResource(
      type, label, id: group.aliasID,
      ["name = \(name)", "mount_accessor = \(method).accessor", "canonical_id = \(address).id"])
  }
}
