internal import AccessPolicy
internal import HCL
internal import JSONText
internal import Primitives

/// Writes objects as files from which `DeclaredConfiguration` reads the same objects.
package struct ExportedFiles {
  /// One file for each topic, one for each policy, and one for each namespace with all that is below it.
  package private(set) var files: [SourceFile] = []
  /// The objects that files cannot declare, each with the reason. Their blocks are comments.
  package private(set) var omitted: [String] = []
  private let home: String
  /// The objects of each namespace.
  private var levels: StringMap<[ConfigurationObject]> = [:]

  /// - Parameter home: the complete path of the namespace to which those of the objects are relative.
  package init(_ objects: [ConfigurationObject], home: String = "") {
    self.home = home
    var texts: StringMap<[String]> = [:]
    for object in objects where !Self.isBuiltin(object) { levels[object.namespace, default: []].append(object) }
    for object in ObjectOrder.sorted(levels[""] ?? []) {
      if object.kind.name == "namespace" {
        // With a prefix, because files that begin with a dot are not read.
        texts["namespace-\(object.name)"] = [block(object)]
      } else if let policy = Self.plainPolicy(object) {
        files.append(policy)
      } else {
        texts[Self.topic(object.kind), default: []].append(block(object))
      }
    }
    files += texts.map { SourceFile(path: $0.key + ".hcl", text: $0.value.joined(separator: "\n")) }
    files.sort { $0.path < $1.path }
  }

  /// The mounts of types for which there are no kinds, so that files have only the mount itself.
  package static func uncoveredMounts(_ objects: [ConfigurationObject]) -> [ConfigurationObject] {
    objects.filter { object in
      switch object.kind.name {
      case "mount": !ObjectKinds.all.contains { $0.owner.hasEngine(object.type) }
      case "auth_method": !ObjectKinds.all.contains { $0.owner.hasMethod(object.type) }
      default: false
      }
    }
  }

  /// Objects that the server creates are exported only if they were changed.
  static func isBuiltin(_ object: ConfigurationObject) -> Bool {
    guard object.kind.builtinNames.contains(object.name) else { return false }
    if object.kind.name != "policy" {
      var settings = object
      if settings.fields["allowed_clients"] == ["*"] { settings.fields["allowed_clients"] = nil }
      return object.name == "allow_all" || !settings.hasSettings
    }
    let text = object.fields["policy"]?.stringValue?.withoutTrailingWhitespace
    return object.name != "default" || text == BuiltinPolicies.default.withoutTrailingWhitespace
  }

  private static func topic(_ kind: ObjectKind) -> String {
    switch kind.owner {
    case .authMethod: return "auth"
    case .secretsEngine: return String(Substring(kind.name.utf8.prefix { $0 != UInt8(ascii: "_") }))
    case .server: break
    }
    return switch kind.name {
    case "auth_method", "token_role": "auth"
    case "mount": "mounts"
    case "audit_device": "audit"
    case "plugin": "plugins"
    case "group": "groups"
    case "access_role", "control_group_config": "approvals"
    case "snapshot_schedule": "snapshots"
    case let name where name.hasPrefix("oidc_"): "oidc"
    case "policy", "password_policy": "policies"
    default: "limits"
    }
  }

  /// A policy as a file of its own, if its name and text allow it.
  private static func plainPolicy(_ object: ConfigurationObject) -> SourceFile? {
    guard object.kind.name == "policy", let text = object.fields["policy"]?.stringValue, !text.contains("${var."),
      !object.name.hasPrefix("."), !object.name.containsByte(where: { $0 == UInt8(ascii: "/") || $0 < 0x20 }),
      let body = try? HCLParser.parse(hcl: text), body.contains("path"), !body.contains("case")
    else { return nil }
    return SourceFile(path: "policies/\(object.name).hcl", text: text.hasSuffix("\n") ? text : text + "\n")
  }

  private mutating func block(_ object: ConfigurationObject, indent: String = "") -> String {
    let own = ExportedBlock(object, home: home, indent: indent)
    var contents: [String] = []
    if object.kind.name == "namespace" {
      for inner in ObjectOrder.sorted(levels[object.namespace + object.name + "/"] ?? []) {
        contents.append(block(inner, indent: indent + "  "))
      }
    }
    let text = own.text(containing: contents)
    guard let obstacle = own.obstacle else { return text }
    omitted.append("\(object.title), because \(obstacle)")
    return text.lines.map { "# \($0)\n" }.joined()
  }
}
