internal import AccessPolicy
internal import HCL
internal import JSONText
internal import Primitives

/// Writes objects as files from which `DeclaredConfiguration` reads the same objects.
package enum ExportedFiles {
  /// One file for each topic, one for each policy, and one for each namespace with all that is below it.
  package static func files(_ objects: [ConfigurationObject]) -> [SourceFile] {
    var texts: StringMap<[String]> = [:]
    var files: [SourceFile] = []
    var levels: StringMap<[ConfigurationObject]> = [:]
    for object in objects where !isBuiltin(object) { levels[object.namespace, default: []].append(object) }
    for object in ObjectOrder.sorted(levels[""] ?? []) {
      if object.kind.name == "namespace" {
        // With a prefix, because files that begin with a dot are not read.
        texts["namespace-\(object.name)"] = [block(object, levels: levels)]
      } else if let policy = plainPolicy(object) {
        files.append(policy)
      } else {
        texts[topic(object.kind), default: []].append(block(object))
      }
    }
    files += texts.map { SourceFile(path: $0.key + ".hcl", text: $0.value.joined(separator: "\n")) }
    return files.sorted { $0.path < $1.path }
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

  /// - Parameter levels: the objects of each namespace.
  static func block(_ object: ConfigurationObject, levels: StringMap<[ConfigurationObject]> = [:], indent: String = "")
    -> String
  {
    var fields: [(name: String, value: String)] = []
    for field in object.allFields() {
      if case .secret(let mark) = field.type {
        if object.hasSecret(markedBy: mark) { fields.append((field.name, reference(object, field.name))) }
        continue
      }
      guard field.isComputed ? object.fields[field.name] != nil : object.canonical(field) != field.defaultValue else {
        continue
      }
      fields.append((field.name, value(object, field, indent: indent + "  ")))
    }
    let width = fields.map { $0.name.count }.max() ?? 0
    var lines: [String] = fields.map { name, value in
      "\(indent)  \(name)\(String(repeating: " ", count: width - name.count)) = \(value)\n"
    }
    if object.kind.name == "namespace" {
      for inner in ObjectOrder.sorted(levels[object.namespace + object.name + "/"] ?? []) {
        lines.append((lines.isEmpty ? "" : "\n") + block(inner, levels: levels, indent: indent + "  "))
      }
    }
    if lines.isEmpty { return "\(indent)\(object.heading) {}\n" }
    return "\(indent)\(object.heading) {\n\(lines.joined())\(indent)}\n"
  }

  private static func value(_ object: ConfigurationObject, _ field: Field, indent: String) -> String {
    let canonical = object.canonical(field)
    if field.type == .duration, let seconds = canonical.int64Value {
      return HCLText.quoted(HCLText.duration(seconds: seconds))
    }
    // The server hides passwords in URLs.
    if case .string(let text) = canonical, BlockReader.containsPassword(url: text) {
      return reference(object, field.name)
    }
    return HCLText.value(canonical, indent: indent)
  }

  /// A reference to an environment variable that is named after the object's field.
  private static func reference(_ object: ConfigurationObject, _ field: String) -> String {
    let words = [object.mount, object.name, field].filter { !$0.isEmpty }.joined(separator: "_").uppercased()
    let name = String(
      decoding: words.utf8.map { byte -> UInt8 in
        let isWord = byte.isASCIIDigit || (0x41...0x5A).contains(byte)
        return isWord ? byte : UInt8(ascii: "_")
      }, as: UTF8.self)
    return HCLText.reference(.environment(variablePrefix(object.namespace) + name))
  }

  /// No two namespaces share a variable: an escaped path never contains `__`, and names without a prefix have no
  /// lower-case letters.
  private static func variablePrefix(_ namespace: String) -> String {
    if namespace.isEmpty { return "" }
    let escaped: [String] = namespace.utf8.dropLast().map { (byte: UInt8) -> String in
      if byte.isASCIIDigit || (0x61...0x7A).contains(byte) { return String(UnicodeScalar(byte)) }
      return (byte < 0x10 ? "_0" : "_") + String(byte, radix: 16, uppercase: true)
    }
    return "ns_\(escaped.joined())__"
  }
}
