internal import EngineAPI
internal import JSONText
internal import Kernel
internal import PluginAPI
internal import Primitives

/// Adds a program to the plugin catalog.
enum PluginRegistration {
  static let type: Field<String> = .string("type", "secret, auth or database.")
  static let name: Field<String> = .string("name", "The plugin's name.")
  static let version: Field<String> = .string(
    "version", "The plugin's version. By default, registering takes the one that the program reports.")
  private static let sha256: Field<String> = .string("sha256", "The SHA-256 of the program, in hex.")
  private static let olderSHA256: Field<String> = .string("sha_256", "The same as `sha256`.").olderName(of: "sha256")
  private static let command: Field<String> = .string("command", "The program's file in `plugin_directory`.")
  private static let arguments: Field<[String]> = .strings("args", "The program's arguments.")
  private static let variables: Field<[String]> = .strings(
    "env", "The program's environment variables, as NAME=value. They are never returned.")
  private static let image: Field<String> = .string("oci_image", "Refused: plugins do not run in containers.")
  private static let runtime: Field<String> = .string("runtime", "Refused: plugins do not run in containers.")
  private static let download: Field<Bool> = .bool("download", "Refused if true: the server downloads no plugins.")
  private static let isFromImage: Field<Bool> = .bool("oci", "Refused if true: the server downloads no plugins.")

  static let fields: [FieldDescription] = [
    type.description, name.description, version.description, sha256.description, olderSHA256.description,
    command.description, arguments.description, variables.description, image.description, runtime.description,
    download.description, isFromImage.description,
  ]

  static let noContainers: EngineError = .invalid(
    "plugins in containers are not supported: copy the program into plugin_directory, where it runs in a sandbox")

  static func register(_ call: Call) throws -> Reply {
    let session = try call.active.session
    let table = try call.namespace.mounts
    var entry = try entry(in: call)
    guard !table.isBuiltIn(entry.type, entry.name) else {
      throw EngineError.invalid("\"\(entry.name)\" is the name of a built-in plugin: register it under another name")
    }
    guard let host = table.plugins?.host else {
      throw EngineError.invalid("this server runs no plugins, because it is a drill")
    }
    let inspection = try host.inspect(entry)
    var warnings = inspection.warnings
    var reported: PluginVersion?
    do throws(EngineError) { reported = try PluginVersion(inspection.version) } catch {
      warnings.append("the version that the program reports is ignored: \(error)")
    }
    entry.version = entry.version ?? reported
    if let reported, reported != entry.version {
      throw EngineError.invalid(
        "plugin version mismatch: \(entry.name) reported version (\(reported)) did not match requested version "
          + "(\(entry.versionText))")
    }
    warnings += displaced(by: entry, among: table.plugins?.entries ?? [])
    for mount in try table.register(entry) {
      do {
        try mount.engine.external?.start()
        warnings.append("the mount \(mount.entry.requestPath) has had no engine, and now uses this plugin")
      } catch { warnings.append("the mount \(mount.entry.requestPath) now uses this plugin, but fails: \(error)") }
    }
    session.node.log.info(
      "registered a plugin", [("type", entry.type.rawValue), ("name", entry.name), ("version", entry.versionText)])
    return .warnings([], notes: warnings)
  }

  /// A file that was replaced in place can report a new version, and then gets a second entry, which no mount uses.
  private static func displaced(by new: PluginEntry, among entries: [PluginEntry]) -> [String] {
    let others = entries.filter { $0.type == new.type && $0.name == new.name && $0.version != new.version }
    return others.filter { $0.command == new.command && $0.sha256 != new.sha256 }.map {
      "the entry \($0.version.map { "\($0)" } ?? "without a version") names the same file with another checksum, so "
        + "it cannot start again: set plugin_version=\(new.versionText) on its mounts or connections, and reload them"
    }
  }

  private static func entry(in call: Call) throws(EngineError) -> PluginEntry {
    guard let type = PluginType(rawValue: call.capture("type")) else {
      throw .invalid(
        ["kms", "seal"].contains(call.capture("type"))
          ? "seal plugins are not supported: use one of the built-in seals"
          : "\"\(call.capture("type"))\" is not a supported plugin type")
    }
    let container = try [call[image], call[runtime]]
    guard container.allSatisfy({ ($0 ?? "").isEmpty }) else { throw noContainers }
    guard try ![call[download], call[isFromImage]].contains(true) else {
      throw .invalid("downloading plugins is not supported: copy the program into plugin_directory on every node")
    }
    let checksum = try [call[sha256], call[olderSHA256]].compactMap { $0 }.first { !$0.isEmpty }
    guard let checksum else { throw EngineError.invalid("missing SHA-256 value").concerning(sha256.name) }
    guard let digest = Hex.decode(checksum), digest.count == 32 else {
      throw EngineError.invalid("the SHA-256 value must have 64 hexadecimal digits").concerning(sha256.name)
    }
    let words = try (call[command] ?? "").split(separator: " ").map(String.init)
    guard let file = words.first else { throw EngineError.invalid("missing command value").concerning(command.name) }
    let arguments = try call[arguments] ?? []
    guard words.count == 1 || arguments.isEmpty else {
      throw .invalid("must not specify args in command and args field")
    }
    return PluginEntry(
      type: type, name: call.capture("name"), version: try PluginVersion(call[version] ?? ""), command: file,
      arguments: words.dropFirst() + arguments, variables: try call[variables] ?? [], sha256: digest)
  }
}
