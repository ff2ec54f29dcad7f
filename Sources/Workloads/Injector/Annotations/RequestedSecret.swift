internal import JSONText
internal import Primitives

/// A file that the agent writes for the pod.
struct RequestedSecret {
  /// The folder that the pod mounts.
  let folder: String
  let destination: String
  /// The path in the server. With a template, any text.
  let path: String
  let name: String
  private let annotations: Annotations
  private let failsOnMissingKey: Bool?

  /// One secret for each name that has a path, a template or a template file.
  static func all(in annotations: Annotations, folder: String) throws(InjectionError) -> [RequestedSecret] {
    let templateFile = "agent-inject-template-file-"
    var names: StringSet = []
    for group in ["agent-inject-secret-", "agent-inject-template-", templateFile] {
      for (name, value) in annotations.group(group) where !value.trimmingWhitespace().isEmpty {
        if (group + name).hasPrefix(templateFile) && group != templateFile { continue }
        names.insert(name)
      }
    }
    var secrets: [RequestedSecret] = []
    for name in names.sorted() {
      secrets.append(try RequestedSecret(name, annotations, defaultFolder: folder))
    }
    return secrets
  }

  /// The name is in lower case in the file's name only. All other annotations have it as it was written.
  private init(_ name: String, _ annotations: Annotations, defaultFolder: String) throws(InjectionError) {
    self.name = name
    self.annotations = annotations
    path = annotations.text("agent-inject-secret-\(name)").trimmingWhitespace()
    let strictness = "error-on-missing-key-\(name)"
    failsOnMissingKey = annotations.text(strictness).isEmpty ? nil : try annotations.flag(strictness, default: false)
    let ownFolder = annotations.text("secret-volume-path-\(name)")
    folder = ownFolder.isEmpty ? defaultFolder : ContainerPath.joined(ownFolder, "")
    let file = annotations.text("agent-inject-file-\(name)")
    destination = ContainerPath.joined(
      folder, !file.isEmpty ? file : Self.keepsCase(name, annotations) ? name : name.lowercased())
  }

  /// The original ignores invalid values here, and pods rely on it.
  private static func keepsCase(_ name: String, _ annotations: Annotations) -> Bool {
    for annotation in ["preserve-secret-case-\(name)", "preserve-secret-case"] {
      if annotations[annotation] != nil, let keeps = try? annotations.flag(annotation, default: false) { return keeps }
    }
    return false
  }

  var hasOwnTemplate: Bool {
    ["agent-inject-template-\(name)", "agent-inject-template-file-\(name)"].contains { annotation in
      !annotations.text(annotation).trimmingWhitespace().isEmpty
    }
  }

  /// The `template` section of the agent's configuration.
  func template(default defaultTemplate: DefaultTemplate) -> JSONValue {
    let delimiters = (
      left: annotations.text("agent-template-left-delim-\(name)"),
      right: annotations.text("agent-template-right-delim-\(name)")
    )
    var template: JSONObject = ["destination": .string(destination)]
    let contents = annotations.text("agent-inject-template-\(name)")
    let file = annotations.text("agent-inject-template-file-\(name)")
    if !contents.trimmingWhitespace().isEmpty {
      template["contents"] = .string(contents)
    } else if !file.trimmingWhitespace().isEmpty {
      template["source"] = .string(file)
    } else {
      template["contents"] = .string(
        defaultTemplate.text(
          path: path, left: delimiters.left.isEmpty ? "{{" : delimiters.left,
          right: delimiters.right.isEmpty ? "}}" : delimiters.right))
    }
    if !delimiters.left.isEmpty { template["left_delimiter"] = .string(delimiters.left) }
    if !delimiters.right.isEmpty { template["right_delimiter"] = .string(delimiters.right) }
    for (member, annotation) in [("command", "command"), ("perms", "perms")] {
      let text = annotations.text("agent-inject-\(annotation)-\(name)")
      if !text.isEmpty { template[member] = .string(text) }
    }
    // This template names no key, but prints those whose value is null, such as the session token of an IAM user.
    let printsAllKeys = !hasOwnTemplate && defaultTemplate == .map
    template["error_on_missing_key"] = failsOnMissingKey.map(JSONValue.bool) ?? (printsAllKeys ? .bool(false) : nil)
    return .object(template)
  }
}
