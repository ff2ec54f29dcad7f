internal import Primitives

/// The top-level settings for plugins.
package struct PluginConfiguration: Sendable, Equatable {
  package var folder: String?
  package var temporaryFolder: String?
  package var readablePaths: [String] = []
  package var allowsMissingLandlock: Bool = false
  package var fileOwner: UInt32?
  package var maxFilePermissions: UInt32?

  package init() {}

  init(_ documents: [Stanza], environment: StringMap<String>) throws(ConfigurationError) {
    for document in documents { try read(document) }
    if let folder = environment["VAULT_PLUGIN_TMPDIR"], !folder.isEmpty { temporaryFolder = folder }
  }

  private mutating func read(_ document: Stanza) throws(ConfigurationError) {
    folder = try document.string("plugin_directory") ?? folder
    temporaryFolder = try document.string("plugin_tmpdir") ?? temporaryFolder
    readablePaths = try document.strings("plugin_readable_paths") ?? readablePaths
    allowsMissingLandlock = try document.bool("plugin_allow_without_landlock") ?? allowsMissingLandlock
    fileOwner = try document.int("plugin_file_uid", in: 0...Int64(UInt32.max)).map(UInt32.init(clamping:)) ?? fileOwner
    let key = "plugin_file_permissions"
    guard let text = try document.string(key) else { return }
    guard let mode = UInt32(text, radix: 8), mode <= 0o777 else {
      throw document.error("\"\(key)\" must be an octal mode such as \"0750\"", at: key)
    }
    // As in Vault, 0 means that the setting is not used.
    maxFilePermissions = mode == 0 ? nil : mode
  }

  /// OpenBao declares plugins in the configuration, where Coffer has only the catalog.
  static func refusal(ofBlockIn document: Stanza) -> ConfigurationError {
    let blocks = (try? document.stanzas("plugin", labels: 2)) ?? []
    let commands = blocks.isEmpty ? ["coffer plugin register -sha256=SHA256 TYPE NAME"] : blocks.map(registration)
    let download =
      blocks.contains { $0.isSet("image") }
      ? "downloads are not supported either, so copy the program from its image into plugin_directory, " : ""
    return document.error(
      "\"plugin\" stanzas are not supported: \(download)remove the stanza, and run: "
        + commands.joined(separator: " && "), at: "plugin")
  }

  private static func registration(_ block: Stanza) -> String {
    func text(_ key: String) -> String? { try? block.string(key) }
    func list(_ key: String) -> [String] { (try? block.strings(key)) ?? [] }
    var words = ["-sha256=" + (text("sha256sum") ?? "SHA256")]
    if let command = text("command") ?? text("binary_name") { words.append("-command=" + command) }
    if let version = text("version") { words.append("-version=" + version) }
    words += list("args").map { "-args=" + $0 }
    // The values of variables can be credentials, and this message goes to the log.
    words += list("env").map { "-env=\($0.cut(at: "=").before)=VALUE" }
    return (["coffer", "plugin", "register"] + (words + block.labels).map(\.shellWord)).joined(separator: " ")
  }
}
