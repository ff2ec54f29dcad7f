package import Primitives

/// Objects of one type: where the API has them, which fields they have, and how they change.
package struct ObjectKind: Sendable {
  /// What an object belongs to.
  package enum Owner: Sendable, Equatable {
    case server
    /// A mount of one of these types.
    case secretsEngine([String])
    case authMethod([String])

    func hasEngine(_ type: String) -> Bool {
      if case .secretsEngine(let all) = self { all.contains(type) } else { false }
    }
    func hasMethod(_ type: String) -> Bool { if case .authMethod(let all) = self { all.contains(type) } else { false } }
  }

  /// The block in files, such as `kubernetes_role`.
  package let name: String
  /// The path of an object, with `{mount}` and `{name}`.
  package let path: String
  package let owner: Owner
  package let fields: [ObjectField]
  /// By the names of fields, and by `FIELD.MEMBER` for members of maps.
  let disclosures: StringMap<Disclosure>

  /// Whether the server compares names without case. Their paths are lower-case.
  package var ignoresCase = false
  /// Whether an update without the secret fields deletes them.
  package var updateClearsSecrets = false
  /// The fields that a write of only secrets must repeat, because the server would reset or miss them. Nil if the route
  /// takes no such write.
  var repeatedWithSecrets: [String]?
  /// Whether deleting an object deletes data that the files do not contain. `-allow-destroy` must name it.
  package var holdsData = false
  /// Whether the API has fields that the table does not list, such as the settings of a database plugin.
  package var hasOtherFields = false
  /// Where changes are sent, if not to `path`. Fixed fields are not sent there.
  package var updatePath: String?
  /// Where the object is read, if not at `path`.
  package var readPath: String?
  /// Where the names are listed, if not in the folder of `path`.
  package var namesPath: String?
  /// Whether the server has no such configuration until it is written. Others always exist, with their defaults.
  package var existsOnlyIfWritten = false
  /// Whether only the root namespace has such objects.
  package var isOnlyInRoot: Bool {
    ["sys/audit/", "sys/plugins/", "sys/quotas/", "sys/storage/"].contains { path.hasPrefix($0) }
  }
  /// The field of a block that sets `ConfigurationObject.version`.
  var secretVersionField: String = "version"
  /// Names of objects that the server creates and keeps.
  package var builtinNames: StringSet = []

  /// - Parameter fields: in the notation of `FieldList`.
  init(_ name: String, at path: String, of owner: Owner = .server, _ fields: String) {
    self.name = name
    self.path = path
    self.owner = owner
    let type: String =
      switch owner {
      case .server: ""
      case .secretsEngine(let types), .authMethod(let types): types.first ?? ""
      }
    (self.fields, disclosures) = FieldList.read(fields, declaredAt: path.replacing("{mount}", with: type))
  }

  /// Whether objects are read and written as they are, and each at its own path.
  package var isPlain: Bool {
    ![
      "mount", "auth_method", "audit_device", "namespace", "group", "oidc_key", "oidc_assignment", "oidc_provider",
      "pki_issuer", "pki_default_issuer", "plugin",
    ].contains(name)
  }

  /// Whether the objects are roles that admit those whom another system vouches for. Unlike AppRoles and users they
  /// have no credentials of their own, so declaring one again undoes its deletion.
  package var isLoginRole: Bool {
    ["kubernetes_role", "jwt_role", "cert_role", "aws_role", "azure_role", "gcp_role"].contains(name)
  }

  /// Whether an object is deleted when its owner no longer declares it.
  package var endsWithDeclaration: Bool { name == "policy" || isLoginRole }

  package var hasMount: Bool { owner != .server }
  package var hasName: Bool { path.contains("{name}") }

  package func field(_ name: String) -> ObjectField? { fields.first { $0.name == name } }

  /// The map and the member for a name such as `options.headers`; nil for other names.
  func member(_ name: String) -> (field: ObjectField, name: String)? {
    guard case (let map, let member?) = name.cut(at: "."), let field = field(String(map)), field.type == .map else {
      return nil
    }
    return (field, String(member))
  }

  /// Whether a change of a field, or of a member of a map, needs a new object.
  func isFixed(_ name: String) -> Bool { (member(name)?.field ?? field(name))?.isFixed == true }

  package func path(mount: String, name: String, template: String? = nil) -> String {
    var path = ""
    for segment in (template ?? self.path).utf8.split(separator: UInt8(ascii: "/")) {
      let segment = String(Substring(segment))
      let value =
        switch segment {
        case "{mount}": mount
        case "{name}": ignoresCase ? name.lowercased() : name
        default: segment
        }
      path += (path.isEmpty ? "" : "/") + value
    }
    return path
  }

  /// The path that lists the names of a mount's objects.
  package func listPath(mount: String) -> String {
    path(mount: mount, name: "", template: namesPath ?? String(path.dropLast("/{name}".utf8.count)))
  }

  func with(_ change: (inout ObjectKind) -> Void) -> ObjectKind {
    var kind = self
    change(&kind)
    return kind
  }
}
