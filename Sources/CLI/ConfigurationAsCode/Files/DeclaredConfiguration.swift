internal import HCL
internal import JSONText
package import Primitives

/// A text with the path that messages name.
package struct SourceFile: Sendable, Equatable {
  package let path: String
  package let text: String
  /// Whether its blocks only name objects that are declared elsewhere.
  let isOutline: Bool
  /// Values that come with the file, as from a Helm chart. They override the defaults in all files.
  package var variables: StringMap<String> = [:]

  package init(path: String, text: String, isOutline: Bool = false) {
    self.path = path
    self.isOutline = isOutline
    // Editors of Windows must not change what is stored on the server.
    self.text = text.withLineFeeds
  }

  /// The name without folders and `.hcl`. The policy in the file has this name.
  var stem: String {
    let name = path.utf8.lastIndex(of: UInt8(ascii: "/")).map { String(path[path.utf8.index(after: $0)...]) } ?? path
    return name.hasSuffix(".hcl") ? String(name.dropLast(4)) : name
  }
}

/// The objects that a set of files declares for one namespace.
package struct DeclaredConfiguration: Sendable {
  package private(set) var objects: [ConfigurationObject] = []
  package private(set) var applications: [Application] = []
  package private(set) var secrets: [ApplicationSecret] = []
  private(set) var folders: [ApplicationFolder] = []
  package private(set) var rotations: [DeclaredRotation] = []
  /// Where the versions of secrets are stored that were sent.
  package private(set) var versionStore: VersionStore?
  private(set) var defaults = ApplicationDefaults()
  private var permissions: [ApplicationPermissions] = []
  /// As for `ConfigurationObject`.
  package private(set) var namespace: String = ""
  /// The contents of the `namespace` blocks.
  package private(set) var children: [DeclaredConfiguration] = []

  /// This namespace and all below it, parents first.
  package var tree: [DeclaredConfiguration] { [self] + children.flatMap(\.tree) }

  /// The KV secrets that this namespace's blocks declare or read, as `coffer kv` takes them.
  package var secretPaths: [String] {
    let referenced = objects.flatMap(\.references).compactMap { field -> String? in
      guard case .secret(let path, _) = field.reference else { return nil }
      return path.trimming("/")
    }
    let rotated = rotations.flatMap { [$0.secret] + $0.inputs.map(\.path) }
    return (secrets.map(\.address) + referenced + rotated).map { namespace + $0 }
  }

  /// Whether the files have nothing but comments and variables.
  package var isEmpty: Bool { objects.isEmpty && rotations.isEmpty && versionStore == nil && !defaults.isDeclared }

  /// Parts of declarations that cannot work, each with its position.
  package var warnings: [String] {
    tree.flatMap { part in
      let names = StringSet(part.applications.flatMap { [$0.name, $0.label] })
      let unused = part.permissions.filter { !names.contains($0.app) }.map {
        "\($0.position): no application is named \"\($0.app)\". A later one of that name would get these permissions"
      }
      return unused
        + part.applications.flatMap { app in
          let misplaced = app.mountWarning(part.defaults.value("kv_mount", app.name))
          return (app.warnings + [misplaced].compactMap(\.self)).map { "\(app.position): \($0)" }
        }
    }
  }

  /// Reads all files as one configuration. Their order does not matter.
  package init(_ files: [SourceFile], variables: StringMap<String> = [:]) throws(ConfigurationFileError) {
    var bodies: [(file: SourceFile, body: HCLBody)] = []
    var values = Variables()
    var names: StringSet = []
    for file in files {
      let body: HCLBody
      do throws(HCLError) { body = try HCLParser.parse(hcl: file.text) } catch {
        // Terraform's language has bare words, such as `var.env`.
        let hint = error.isAtBareWord ? ". Texts need quotes, also \"${var.NAME}\"" : ""
        throw ConfigurationFileError(error.message + hint, at: FilePosition(file: file.path, line: error.line))
      }
      // Test cases for policies are often beside them.
      if body.contains("case") { continue }
      for item in body.items where item.key == "variable" {
        names.insert(try Self.addDefault(item, file, to: &values))
      }
      bodies.append((file, body))
    }
    let variables = files.reduce(variables) { $0.merging($1.variables) { given, _ in given } }
    try Self.check(variables, declared: names, bodies.map(\.file))
    values.values.merge(variables) { $1 }
    let reader = BlockReader(variables: values)
    var children = NamespaceBlocks()
    for (file, body) in bodies {
      if body.contains("path") {
        objects.append(try reader.policy(file))
        continue
      }
      let first = objects.count
      for item in body.items where item.key != "variable" {
        try add(PlacedBlock(item: item, file: file.path), reader, &children)
      }
      for index in objects.indices.dropFirst(first) { objects[index].isOutline = file.isOutline }
    }
    try complete(reader, children)
  }

  private init(namespace: String, _ blocks: [PlacedBlock], _ reader: BlockReader) throws(ConfigurationFileError) {
    self.namespace = namespace
    var children = NamespaceBlocks()
    for block in blocks {
      if block.item.key == "variable" || ObjectKinds.named(block.item.key)?.isOnlyInRoot == true {
        throw ConfigurationFileError("\(block.item.key) must be outside of namespace blocks", at: block.position)
      }
      try add(block, reader, &children)
    }
    try complete(reader, children)
  }

  private mutating func add(
    _ block: PlacedBlock, _ reader: BlockReader, _ children: inout NamespaceBlocks
  ) throws(ConfigurationFileError) {
    let item = block.item
    let position = block.position
    switch item.key {
    case "namespace": try children.add(block, reader)
    case "secret_versions":
      if versionStore != nil { throw ConfigurationFileError("secret_versions is declared twice", at: position) }
      versionStore = try reader.versionStore(item, at: position)
    case "app_defaults": try ApplicationReader(blocks: reader).defaults(item, &defaults, at: position)
    case "app_permissions": permissions.append(try ApplicationReader(blocks: reader).permissions(item, at: position))
    case "rotation": rotations.append(try ApplicationReader(blocks: reader).rotation(item, at: position))
    case "app": applications.append(try ApplicationReader(blocks: reader).application(item, at: position))
    default: objects.append(try reader.object(item, at: position))
    }
  }

  /// Adds what namespaces and applications lead to, and checks the whole.
  private mutating func complete(_ reader: BlockReader, _ namespaces: NamespaceBlocks) throws(ConfigurationFileError) {
    for (object, blocks) in namespaces.all {
      if let mount = objects.first(where: { $0.kind.name == "mount" && ($0.name + "/").hasPrefix(object.name + "/") }) {
        throw ConfigurationFileError("the path of \(object.title) overlaps with \(mount.title)", at: object.position)
      }
      objects.append(object)
      children.append(try DeclaredConfiguration(namespace: namespace + object.name + "/", blocks, reader))
    }
    let names = StringMap(applications.map { ($0.label, $0.name) }) { $1 }
    for index in applications.indices { applications[index].resolveLabels(names) }
    let expansion = try ApplicationExpansion(applications, defaults)
    let granted = StringMap(grouping: permissions, by: \.app)
    for app in applications {
      try ApplicationPermissions.check(app, against: granted)
      for object in try expansion.objects(app) {
        try reader.check(object)
        objects.append(object)
      }
      rotations += try expansion.rotations(app)
      for secret in expansion.secrets(app) {
        try reader.check(secret)
        secrets.append(secret)
      }
      folders += expansion.folders(app)
    }
    let authorized = StringMap(rotations.flatMap { rotation in rotation.inputs.map { ($0.path, rotation) } }) {
      first, _ in first
    }
    for app in applications { try expansion.checkCopies(of: app, authorized) }
    for index in objects.indices { objects[index].namespace = namespace }
    for index in secrets.indices { secrets[index].namespace = namespace }
    for index in rotations.indices { rotations[index].namespace = namespace }
    try checkUniqueness()
    try checkClaims()
    try checkCopies()
    if versionStore == nil, let object = objects.first(where: { $0.version > 1 }) {
      throw ConfigurationFileError(
        "\(object.title) has a version, but nothing says where the versions are stored. Declare "
          + "secret_versions { mount = \"KV-MOUNT\" path = \"PATH\" }", at: object.position)
    }
  }

  private func checkUniqueness() throws(ConfigurationFileError) {
    var paths: StringMap<ConfigurationObject> = [:]
    for object in objects {
      if let other = paths[object.path] {
        let place = other.position.map { ", declared in \($0)" } ?? ""
        throw ConfigurationFileError(
          "\(object.title) is the same object as \(other.title)\(place)", at: object.position)
      }
      paths[object.path] = object
    }
    var titles: StringSet = []
    var rotated: StringSet = []
    for rotation in rotations where !titles.insert(rotation.title).inserted || !rotated.insert(rotation.secret).inserted
    {
      throw ConfigurationFileError("another rotation has the same name or the same secret", at: rotation.position)
    }
    var secretPaths: StringMap<ApplicationSecret> = [:]
    for secret in secrets {
      if let other = secretPaths[secret.title] {
        if other.app == secret.app {
          throw ConfigurationFileError(
            "the application \"\(secret.app)\" already has the secret \(secret.title)", at: secret.position)
        }
        throw ConfigurationFileError(
          "the applications \"\(other.app)\" and \"\(secret.app)\" have the same secret, \(secret.title)",
          at: secret.position)
      }
      secretPaths[secret.title] = secret
    }
  }

  /// Refuses a variable that has no effect, since its name is probably misspelt. Plain policies use variables without
  /// a declaration.
  private static func check(
    _ variables: StringMap<String>, declared: StringSet, _ files: [SourceFile]
  ) throws(ConfigurationFileError) {
    for name in variables.keys.sorted() where !declared.contains(name) {
      if files.contains(where: { $0.text.contains("${var.\(name)}") }) { continue }
      let known = declared.isEmpty ? "They declare none" : "Declared are \(declared.sorted().joined(separator: ", "))"
      throw ConfigurationFileError("the files have no variable \(HCLText.quoted(name)). \(known)")
    }
  }

  /// Returns the name of the variable.
  private static func addDefault(
    _ item: HCLItem, _ file: SourceFile, to variables: inout Variables
  ) throws(ConfigurationFileError) -> String {
    let position = FilePosition(file: file.path, line: item.line)
    guard case .block(let labels, let body) = item.content, labels.count == 1 else {
      throw ConfigurationFileError("expected variable \"NAME\" { … }", at: position)
    }
    if let unknown = body.unknownKeys(known: ["default", "description"]).first {
      throw ConfigurationFileError("a variable has no field \"\(unknown.key)\"", at: position)
    }
    let value: String?
    do throws(HCLError) { value = try body.string("default") } catch {
      throw ConfigurationFileError(error.message, at: position)
    }
    guard let value else { return labels[0] }
    if let other = variables.values[labels[0]], other != value {
      throw ConfigurationFileError("the variable \"\(labels[0])\" already has another default", at: position)
    }
    variables.values[labels[0]] = value
    if value.isEmpty { variables.optional.insert(labels[0]) }
    return labels[0]
  }
}

/// The secret of a KV engine (version 2) that stores which version of each object's secrets was sent last.
package struct VersionStore: Sendable, Equatable {
  package let mount: String
  package let path: String
}
