internal import Primitives

/// A kind of object as a resource of the Vault provider. `OpenTofuResources` is the table of them.
struct OpenTofuResource: Sendable {
  let type: String
  /// The id for the import, with `{mount}` and `{name}`. Nil if it is the object's path.
  var id: String?
  /// The attributes for mount and name. Empty for none.
  var mount = "backend"
  var name = "name"
  /// Attributes whose names differ from the fields of the API.
  var renamed: StringMap<String> = [:]
  /// Fields whose values have another form than in the API.
  var spellings: StringMap<OpenTofuSpelling> = [:]
  /// Fields that the resource does not have.
  var unsupported: [String] = []
  /// The optional fields that the resource has. The provider may not know others.
  var optional: [String] = []
  /// Fields that are written even with their default, because the provider needs them or has another default.
  var explicit: [String] = []
  /// Attributes that the provider would change after the import, because it has other defaults or misreads them.
  var ignored: [String] = []
  /// Whether the resource of a configuration also is its auth method or engine.
  var includesMount = false
  /// Whether the resource needs a value for its secret, even for an import.
  var requiresSecret = false
  /// Whether an update would delete secrets or send old ones. Then the module only creates the object.
  var updateDamagesSecrets = false
  /// Whether the provider can take over an existing object. The module contains no others.
  var isImportable = true

  /// Nil if the provider has no such resource.
  static func of(_ kind: ObjectKind) -> OpenTofuResource? { OpenTofuResources.all[kind.name] }

  /// The types of the resources that can stand for objects of a kind.
  static func types(for kind: ObjectKind) -> [String] {
    let including = ObjectKinds.all.filter { other in
      switch other.owner {
      case .server: false
      case .secretsEngine: kind.name == "mount"
      case .authMethod: kind.name == "auth_method"
      }
    }
    return [of(kind)?.type].compactMap { $0 } + including.compactMap { of($0) }.filter(\.includesMount).map(\.type)
  }

  func id(of object: ConfigurationObject) -> String {
    switch object.kind.name {
    case "group": return object.id
    case "plugin":
      let (type, name) = object.pluginIdentity
      return type + (object.entryVersion.isEmpty ? "" : "/version/\(object.entryVersion)") + "/name/\(name)"
    default: return object.kind.path(mount: object.mount, name: object.name, template: id)
    }
  }
}
