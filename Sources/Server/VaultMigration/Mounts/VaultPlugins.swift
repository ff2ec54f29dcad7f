internal import EngineAPI
internal import JSONText
internal import Kernel
internal import PluginAPI
internal import Primitives
internal import VaultData
internal import VaultRecords

/// The plugin catalog of a Vault or OpenBao.
struct VaultPlugins: Sendable {
  private struct Pin {
    let type: PluginType
    let name: String
    let version: String
  }

  private static let folder: String = "core/plugin-catalog/"
  private static let pinFolder: String = "pinned/"
  private static let types: [Int64: PluginType] = [1: .auth, 2: .database, 3: .secret]

  /// Those that this program can run.
  private(set) var entries: [PluginEntry] = []
  /// What people have to do about each plugin.
  private(set) var notes: [String] = []
  private var pins: [Pin] = []

  /// - Parameter engines: the engines of the program.
  init(_ vault: OpenedVault, engines: [EngineType]) throws {
    try VaultFolder(vault, path: Self.folder).forEachObject { key, record in
      let name = record["name"]?.stringValue ?? key
      guard let type = Self.type(record["type"]) else {
        return notes.append("the plugin \(name) was left out, because its type is not secret, auth or database")
      }
      let version = try? PluginVersion(record["version"]?.stringValue ?? "")
      if key.hasPrefix(Self.pinFolder) {
        pins.append(Pin(type: type, name: name, version: version?.description ?? ""))
      } else {
        add(record, type, name, version, isBuiltIn: PluginCatalog.isBuiltIn(type, name, among: engines))
      }
    }
  }

  /// Vault 2.0 stores the name of a type, and its earlier releases and OpenBao a number.
  private static func type(_ stored: JSONValue?) -> PluginType? {
    stored?.stringValue.flatMap(PluginType.init) ?? stored?.int64Value.flatMap { types[$0] }
  }

  private mutating func add(
    _ record: JSONObject, _ type: PluginType, _ name: String, _ version: PluginVersion?, isBuiltIn: Bool
  ) {
    let title = "the \(type.rawValue) plugin \(name)" + (version.map { " \($0)" } ?? "")
    if isBuiltIn { return notes.append("\(title) was left out: its mounts get the built-in one of that name") }
    guard (record["oci_image"]?.stringValue ?? "").isEmpty, let path = record["command"]?.stringValue,
      let file = path.split(separator: "/").last, let sha256 = try? Base64.decode(record["sha256"]?.stringValue ?? ""),
      sha256.count == 32
    else { return notes.append("\(title) is not a plain program: copy that out of its image, and register it again") }
    entries.append(
      PluginEntry(
        type: type, name: name, version: version, command: String(file), arguments: record["args"]?.strings ?? [],
        variables: record["env"]?.strings ?? [], sha256: sha256))
    // OpenBao's downloads are links into a cache, which plugin_directory does not allow.
    notes.append(
      "copy the program \(file) of \(title) into plugin_directory on every node, as a file and not as a link. Its "
        + "SHA-256 is \(Hex.encode(sha256))")
  }

  /// The version with which a mount or a connection continues. A pin has overridden its own.
  func version(_ type: PluginType, _ name: String, stored: String) -> String {
    let pinned = pins.first { $0.type == type && $0.name == name }?.version
    let wanted = pinned ?? (try? PluginVersion.canonical(stored)) ?? ""
    let candidates = entries.filter { $0.type == type && $0.name == name }
    return (candidates.first { $0.versionText == wanted } ?? PluginEntry.preferred(among: candidates))?.versionText
      ?? ""
  }

  func has(_ mount: VaultMount) -> Bool {
    entries.contains { $0.type == PluginType(mount.entry.mountClass) && $0.name == mount.entry.type }
  }
}
