internal import Client
internal import JSONText
internal import Primitives

/// Relates the `plugin` blocks of the files to the server's catalog, and to the mounts and connections that use them.
///
/// A block without a version gets the one that its program reports, so only its checksum finds its entry. A mount or
/// connection without `plugin_version` follows the only block of its plugin. Otherwise a new version would be
/// registered while the old program went on running.
struct DeclaredPlugins {
  private let blocks: [ConfigurationObject]
  private let entries: [ConfigurationObject]

  init(declared: [ConfigurationObject], existing: [ConfigurationObject]) {
    blocks = declared.filter { $0.kind.name == "plugin" }
    entries = existing.filter { $0.kind.name == "plugin" }
  }

  /// The path under which the server has a declared object, if it has it.
  func storedPath(of object: ConfigurationObject) -> String { adoptedEntry(of: object)?.path ?? object.path }

  private func adoptedEntry(of block: ConfigurationObject) -> ConfigurationObject? {
    guard block.kind.name == "plugin", block.entryVersion.isEmpty else { return nil }
    let same = entries.filter { entry in
      entry.name == block.name && entry.text("sha256") == block.text("sha256")
        && (entry.entryVersion.isEmpty || !blocks.contains { $0.path == entry.path })
    }
    return same.first(where: \.entryVersion.isEmpty) ?? same.last
  }

  /// Nil until the program has reported it.
  private func version(of block: ConfigurationObject) -> String? {
    block.entryVersion.isEmpty ? adoptedEntry(of: block)?.entryVersion : block.entryVersion
  }

  /// Whether a block may provide the plugin and the version that an object names.
  func provide(for user: ConfigurationObject) -> Bool {
    let wanted = user.text("plugin_version")
    return blocks.contains { $0.name == user.usedPlugin && (wanted.isEmpty || version(of: $0) ?? wanted == wanted) }
  }

  private func block(of user: ConfigurationObject) -> ConfigurationObject? {
    let named = blocks.filter { $0.name == user.usedPlugin }
    guard user.fields["plugin_version"] != nil else { return named.count == 1 ? named.first : nil }
    return named.first { version(of: $0) == user.text("plugin_version") }
  }

  /// The object with the version that it follows.
  func completed(_ object: ConfigurationObject) -> ConfigurationObject {
    guard let version = block(of: object).flatMap(version) else { return object }
    var object = object
    object.fields["plugin_version"] = .string(version)
    return object
  }

  /// The checksum of the program that a mount or connection has to run, if the files declare it.
  func program(of user: ConfigurationObject) -> String? { block(of: user)?.text("sha256") }

  /// How the programs that run differ from the files. These are no fields that a write can set: a reload changes them.
  /// - Parameter object: after `completed`.
  func runningChanges(_ previous: ConfigurationObject, _ object: ConfigurationObject) -> [FieldChange] {
    func change(_ field: String, _ old: String, _ new: String) -> [FieldChange] {
      [FieldChange(field: field, type: .text, old: .string(old), new: .string(new))]
    }
    if object.kind.name == "plugin" {
      let sha256 = object.text("sha256")
      let other = previous.pluginMounts.compactMap(\.running?.sha256).first { !$0.isEmpty && $0 != sha256 }
      return other.map { change("running_sha256", $0, sha256) } ?? []
    }
    let isVersionKnown = object.fields["plugin_version"] != nil
    let program = program(of: object)
    if let program, !isVersionKnown {
      guard let running = previous.running else {
        return change("plugin_version", previous.text("plugin_version"), "(as the program reports it)")
      }
      return change("running_sha256", running.sha256, program)
    }
    // A plugin that does not run takes the current entry when it starts.
    guard let running = previous.running, !running.sha256.isEmpty else { return [] }
    if let program, program != running.sha256 { return change("running_sha256", running.sha256, program) }
    let version = (isVersionKnown ? object : previous).text("plugin_version")
    return version == running.version ? [] : change("running_plugin_version", running.version, version)
  }

  /// Why the server would refuse a change, or ignore it.
  /// - Parameter others: the changes that come before it.
  func refusal(_ change: Change, after others: [Change]) -> String? {
    if change.action == .update, change.previous?.running != nil,
      change.fields.contains(where: { $0.field == "plugin_version" && $0.new == "" })
    {
      return "a mount cannot change to a plugin without a version. Give the plugin's block a \"version\""
    }
    guard change.action == .delete else { return nil }
    let staying = change.object.pluginMounts.filter { mount in
      !others.contains { other in
        other.object.path == mount.path
          && (other.action != .update || other.awaitsVersion
            || other.fields.contains { ["plugin_name", "plugin_version"].contains($0.field) })
      }
    }
    if staying.isEmpty { return nil }
    return "it is in use. Declare it, or give these mounts another plugin_version: "
      + staying.map(\.shortPath).joined(separator: ", ")
  }
}
