internal import Client
internal import JSONText
internal import Primitives

/// Writes the entries of plugins, and makes their mounts run them. The server starts another program only at a reload.
struct PluginWriter {
  private let client: APIClient

  init(_ client: APIClient) { self.client = client }

  func register(_ change: Change, _ fields: JSONObject) throws(APIError) {
    let plugin = change.object
    let sha256 = plugin.text("sha256")
    var body = fields
    for (name, _) in plugin.references { body[name] = fields[name]?.stringValue.map(PluginFields.list) }
    // A program that reports no version must stay in the entry that somebody has given it.
    body["version"] = body["version"] ?? change.previous?.fields["version"]
    try client.accepted(APIRequest("POST", plugin.kind.path(mount: "", name: plugin.name), body: body))
    let (type, name) = plugin.pluginIdentity
    if type == "database" {
      try client.sendVerified(APIRequest("POST", "sys/plugins/reload/database/\(name)", body: [:]))
    } else if let entry = try ServerReader(client).stored(plugin), entry.text("sha256") == sha256 {
      for mount in entry.pluginMounts { try reload(mount, sha256: sha256) }
    }
  }

  /// Keeps an entry that has got another program since it was read: a block without a version replaces the entry whose
  /// version its program reports.
  func deregister(_ plugin: ConfigurationObject) throws(APIError) {
    let isSame = try OfferedTypes.read(client).registered.contains {
      $0 == (plugin.name, plugin.entryVersion, plugin.text("sha256"))
    }
    guard isSame else { return }
    let query = plugin.entryVersion.isEmpty ? [] : [(name: "version", value: plugin.entryVersion)]
    try client.accepted(APIRequest("DELETE", plugin.kind.path(mount: "", name: plugin.name), query: query))
  }

  /// The version under which the plugin of a change that `awaitsVersion` has just been registered.
  func reportedVersion(for change: Change) throws(APIError) -> JSONValue? {
    try OfferedTypes.read(client).registered.first {
      $0.name == change.object.usedPlugin && $0.sha256 == change.program
    }.map { .string($0.version) }
  }

  /// Reloads a plugin's mount that has been tuned, unless it runs what the files declare.
  func finishTuning(_ change: Change) throws(APIError) {
    guard change.previous?.running != nil, let mount = try ServerReader(client).stored(change.object) else { return }
    let changed = change.fields.map(\.field)
    let concernsProgram = changed.contains { $0 == "plugin_version" || $0.hasPrefix("running_") }
    guard changed.contains("options") || concernsProgram && !Self.runs(mount, sha256: change.program) else { return }
    try reload(mount, sha256: change.program)
  }

  private func reload(_ mount: ConfigurationObject, sha256: String?) throws(APIError) {
    let body: JSONObject = ["mounts": .strings([mount.shortPath])]
    try client.sendVerified(APIRequest("POST", "sys/plugins/reload/backend", body: body))
    guard let reloaded = try ServerReader(client).stored(mount), !Self.runs(reloaded, sha256: sha256) else { return }
    let running = reloaded.running?.sha256 ?? ""
    throw .malformed(
      "after its reload, \(mount.shortPath) runs \(running.isEmpty ? "no program" : "the program \(running)") "
        + "instead of the declared one")
  }

  /// - Parameter sha256: nil if the files do not declare the plugin.
  private static func runs(_ mount: ConfigurationObject, sha256: String?) -> Bool {
    guard let running = mount.running, !running.sha256.isEmpty else { return false }
    return running.version == mount.text("plugin_version") && running.sha256 == sha256 ?? running.sha256
  }
}
