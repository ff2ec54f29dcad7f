internal import JSONText
internal import Primitives

/// Finds the objects that must exist before another one. OpenTofu creates all others at the same time.
struct OpenTofuDependencies {
  /// By the path of their mount, and under "" those of the server.
  private let objects: StringMap<[ConfigurationObject]>

  init(_ all: [ConfigurationObject]) {
    var objects: StringMap<[ConfigurationObject]> = [:]
    for object in all { objects[object.ownerPath ?? "", default: []].append(object) }
    self.objects = objects
  }

  /// The paths of the objects that an object needs. Not all of them have to exist.
  func paths(_ object: ConfigurationObject) -> [String] {
    func text(_ field: String) -> String { object.fields[field]?.stringValue ?? "" }
    var paths: [String] = []
    if let owner = object.ownerPath {
      // The settings for ACME name roles and issuers. All other objects need only the configurations of their mount.
      let earlier = (objects[owner] ?? []).filter { other in
        ObjectKinds.position(other.kind) < ObjectKinds.position(object.kind)
          && (!other.kind.hasName || object.kind.name == "pki_acme")
      }
      paths = [owner] + earlier.map(\.path)
    }
    if let plugin = object.usedPlugin {
      paths += (objects[""] ?? []).filter { $0.kind.name == "plugin" && $0.name == plugin }.map(\.path)
    }
    if !text("db_name").isEmpty { paths.append("\(object.mount)/config/\(text("db_name"))") }
    if !text("password_policy").isEmpty { paths.append("sys/policies/password/\(text("password_policy"))") }
    if object.kind.name == "oidc_role" { paths.append("identity/oidc/key/\(text("key"))") }
    if object.kind.name == "rate_limit" || object.kind.name == "lease_limit" {
      let mounts = (objects[""] ?? []).filter {
        ["mount", "auth_method"].contains($0.kind.name) && text("path").hasPrefix($0.shortPath + "/")
      }
      let roles = mounts.flatMap { objects[$0.path] ?? [] }.filter { $0.kind.hasName && $0.name == text("role") }
      paths += (mounts + roles).map(\.path)
    }
    return paths
  }
}
