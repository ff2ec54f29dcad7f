internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

extension Invocation {
  /// The type of a plugin in the first argument.
  fileprivate func pluginType() throws(CommandFailure) -> String {
    guard ["auth", "database", "secret"].contains(path(0)) else {
      throw .remote("\"\(path(0))\" is not a supported plugin type")
    }
    return path(0)
  }
}

struct PluginListCommand: Command {
  let words = ["plugin", "list"]
  let synopsis = "List the available plugins"
  let usage = "[TYPE]"
  let details = """
    Lists the built-in engines and the registered plugins. The type is "auth", "database" or "secret".
    """
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.client, .format, .detailed]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let type = call.path().lowercased()
    guard ["", "auth", "database", "secret"].contains(type) else {
      throw .remote("Error parsing type: \"\(call.path())\" is not a supported plugin type")
    }
    let client = try call.client()
    let secret = try call.attempt("Error listing available plugins") { () throws(APIError) in
      try client.secret(APIRequest("GET", "sys/plugins/catalog"))
    }
    let all = secret?.data?["detailed"]?.arrayValue ?? []
    let selected = all.filter { type.isEmpty || $0["type"]?.stringValue == type }
    if !output.isTable {
      if output.isDetailed { return output.structured(.array(selected)) }
      var byType = JSONObject()
      for name in ["auth", "database", "secret"] where type.isEmpty || type == name {
        if let names = secret?.data?[name] { byType[name] = names }
      }
      byType["details"] = .array(selected)
      return output.structured(.object(byType.sorted))
    }
    let showsType = type.isEmpty || output.isDetailed
    let header =
      ["Name"] + (showsType ? ["Type"] : []) + ["Version"]
      + (output.isDetailed ? ["Container", "Deprecation Status"] : [])
    let rows = selected.map { plugin -> [String] in
      let details = [String(!plugin["oci_image"].cell.isEmpty), plugin["deprecation_status"].cell]
      let columns = showsType ? ["name", "type", "version"] : ["name", "version"]
      return columns.map { plugin[$0].cell } + (output.isDetailed ? details : [])
    }
    output.line(Table.text(header: header, rows: rows))
  }
}

struct PluginInfoCommand: Command {
  let words = ["plugin", "info"]
  let synopsis = "Show a plugin in the catalog"
  let usage = "TYPE NAME"
  let arity = Arity.exactly(2)
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let version = Flag<String>("version", "Version of the plugin. An entry that has one is found only with it.")
  var flags: [any AnyFlag] { [version] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let type = try call.pluginType()
    let name = call.path(1)
    let client = try call.client()
    let query = call.isSet(version) ? [(name: "version", value: call[version])] : []
    let secret = try call.attempt("Error reading plugin named \(name)") { () throws(APIError) in
      try client.secret(APIRequest("GET", "sys/plugins/catalog/\(type)/\(name)", query: query))
    }
    guard var data = secret?.data else { throw .remote("No value found for plugin \"\(name)\"") }
    // Vault's command prints these fields even if the server leaves them out.
    for field in ["deprecation_status", "oci_image", "runtime"] where data[field] == nil { data[field] = "" }
    if data["args"]?.arrayValue == nil, output.isTable { data["args"] = [] }
    if !output.field.isEmpty { return try output.value(of: output.field, in: data) }
    output.data(data)
  }
}

struct PluginRegisterCommand: Command {
  let words = ["plugin", "register"]
  let synopsis = "Add a plugin to the catalog"
  let usage = "TYPE NAME"
  let details = """
    The type is "auth", "database" or "secret". The program must be in the plugin_directory of every
    node. The server runs it once. Mounts that exist use a changed entry from "plugin reload" on.

        $ coffer plugin register -sha256=d3f0a8b… -command=vault-plugin-secrets-gcp secret gcp
        $ coffer secrets enable gcp
    """
  let arity = Arity.custom(
    1...2, few: "Not enough arguments (expected 1 or 2, got %)", many: "Too many arguments (expected 1 or 2, got %)")
  private let command = Flag<String>("command", "Program in plugin_directory. The plugin's name by default.")
  private let arguments = Flag<[String]>("args", "Argument of the program. Repeatable.")
  private let variables = Flag<[String]>("env", "Environment variable of the program, as NAME=VALUE. Repeatable.")
  private let sha256 = Flag<String>("sha256", "SHA-256 of the program.")
  private let version = Flag<String>("version", "Version of the plugin. By default, the one that it reports.")
  private let image = Flag<String>("oci_image", "Refused by Coffer: plugins do not run in containers.")
  private let runtime = Flag<String>("runtime", "Refused by Coffer: plugins do not run in containers.")
  private let download = Flag<Bool>("download", "Refused by Coffer: the server downloads no plugins.")
  var flags: [any AnyFlag] { [command, arguments, variables, sha256, version, image, runtime, download] }

  func run(_ call: Invocation) throws(CommandFailure) {
    // With a version alone, Vault looks for an artifact. The server explains that it cannot.
    if call[sha256].isEmpty && call[version].isEmpty { throw .local("-sha256 is required") }
    guard call.arguments.count == 2 else {
      throw .local("A plugin without a type is not supported: put auth, database or secret before its name")
    }
    let type = try call.pluginType()
    let name = call.path(1)
    var body: JSONObject = [
      "command": .string(call[command].isEmpty && call[image].isEmpty ? name : call[command]),
      "sha256": .string(call[sha256]),
      "args": .strings(call[arguments]), "env": .strings(call[variables]),
    ]
    for (field, flag) in [("version", version), ("oci_image", image), ("runtime", runtime)] where call.isSet(flag) {
      body[field] = .string(call[flag])
    }
    if call[download] { body["download"] = true }
    let client = try call.client()
    let settings = body
    _ = try call.attempt("Error registering plugin \(name)") { () throws(APIError) in
      try client.put("sys/plugins/catalog/\(type)/\(name)", settings)
    }
    call.print("Success! Registered plugin: \(name)")
  }
}

struct PluginDeregisterCommand: Command {
  let words = ["plugin", "deregister"]
  let synopsis = "Remove a plugin from the catalog"
  let usage = "TYPE NAME"
  let details = """
    The server refuses to remove an entry that is in use. The program stays in plugin_directory.
    """
  let arity = Arity.exactly(2)
  private let version = Flag<String>("version", "Version of the plugin. An entry that has one is found only with it.")
  var flags: [any AnyFlag] { [version] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let type = try call.pluginType()
    let name = call.path(1)
    let client = try call.client()
    let query = call.isSet(version) ? [(name: "version", value: call[version])] : []
    let lookup = APIRequest("GET", "sys/plugins/catalog/\(type)/\(name)", query: query)
    var isAbsent = false
    // A token that may delete need not be allowed to read.
    do throws(APIError) { if client.showsInstead == nil { _ = try client.secret(lookup) } } catch {
      isAbsent = error.status == 404
    }
    // The response to the deletion of an absent entry names the versions that exist.
    _ = try call.attempt("Error deregistering plugin named \(name)") { () throws(APIError) in
      try client.delete(lookup.path, query: query)
    }
    if isAbsent {
      return call.print(
        "Plugin \"\(name)\" (type: \"\(type)\", version \"\(call[version])\") does not exist in the catalog")
    }
    call.print("Success! Deregistered \(type) plugin: \(name)")
  }
}

struct PluginReloadCommand: Command {
  let words = ["plugin", "reload"]
  let synopsis = "Reload the mounts of a plugin"
  let details = """
    Starts the programs of all mounts of a plugin again, or those of the given mounts. That applies a
    changed entry of the catalog, and a tuned version or option. Built-in engines need no reload.

        $ coffer plugin reload -type=secret -plugin=gcp
        $ coffer plugin reload -mounts=gcp/,auth/radius/
    """
  private let plugin = Flag<String>("plugin", "Plugin whose mounts to reload.")
  private let type = Flag<String>("type", "Type of -plugin: \"auth\", \"database\" or \"secret\". Any type by default.")
  private let mounts = Flag<[String]>("mounts", "Mounts to reload, separated by commas. Repeatable.")
  private let scope = Flag<String>("scope", "\"global\" for all nodes. In Coffer, only the leader runs plugins.")
  var flags: [any AnyFlag] { [plugin, type, mounts, scope] }

  func run(_ call: Invocation) throws(CommandFailure) {
    if call[plugin].isEmpty && call[mounts].isEmpty {
      throw .local("No plugins specified, must specify exactly one of -plugin or -mounts")
    }
    if !call[plugin].isEmpty && !call[mounts].isEmpty {
      throw .local("Must specify exactly one of -plugin or -mounts")
    }
    if !["", "global"].contains(call[scope]) { throw .local("Invalid reload scope: \(call[scope])") }
    if !call[mounts].isEmpty && !call[type].isEmpty { throw .local("Cannot specify -type with -mounts") }
    let typeName = Invocation.trimmed(call[type]).lowercased()
    guard ["", "auth", "database", "secret", "unknown"].contains(typeName) else {
      throw .local(
        "Error parsing -type as a plugin type, must be unset or one of auth, secret, or database: "
          + "\"\(call[type])\" is not a supported plugin type")
    }
    var body = JSONObject()
    if !call[mounts].isEmpty {
      body["mounts"] = .strings(call[mounts].flatMap { $0.split(separator: ",").map(String.init) })
    }
    if !call[scope].isEmpty { body["scope"] = .string(call[scope]) }
    let name = call[plugin].isEmpty ? "backend" : "\(typeName.isEmpty ? "unknown" : typeName)/\(call[plugin])"
    let client = try call.client()
    let settings = body
    let secret = try call.attempt("Error reloading plugin/mounts") { () throws(APIError) in
      try client.put("sys/plugins/reload/\(name)", settings)
    }
    if let secret { try call.output().warnings(of: secret) }
    let what = call[plugin].isEmpty ? "mounts: \(JSONValue.strings(call[mounts]).plainText)" : "plugin: \(call[plugin])"
    // Only a reload on all nodes has an ID for its status.
    if call[scope] == "global", let id = secret?.data?["reload_id"]?.stringValue {
      call.print("Success! Reloading \(what), reload_id: \(id)")
    } else {
      call.print("Success! Reloaded \(what)")
    }
  }
}

struct PluginReloadStatusCommand: Command {
  let words = ["plugin", "reload-status"]
  let synopsis = "Show the results of a reload on all nodes"
  let usage = "RELOAD_ID"
  let details = """
    "plugin reload -scope=global" prints the ID. Only servers of Vault Enterprise keep such results.
    """
  let arity = Arity.exactly(1)

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    let request = APIRequest(
      "GET", "sys/plugins/reload/backend/status", query: [(name: "reload_id", value: call.argument(0))])
    let secret = try call.attempt("Error retrieving plugin reload status") { () throws(APIError) in
      try client.secret(request)
    }
    let results = secret?.data?["results"]?.objectValue?.sorted.members ?? []
    let rows = results.map { node -> [String] in
      // The time of day in the node's own zone.
      let time = node.value["timestamp"].cell.utf8.dropFirst("2006-01-02T".utf8.count).prefix(8)
      let problem = node.value["error"].cell
      return [String(decoding: time, as: UTF8.self), node.name, problem.isEmpty ? "true" : "false", problem]
    }
    call.print(Table.text(header: ["Time", "Participant", "Success", "Message"], rows: rows))
  }
}
