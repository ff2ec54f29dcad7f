internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// The runtimes in which Vault runs plugins as containers. Coffer's server has none, and says so to a registration.
private enum Runtimes {
  static let type: Flag<String> = Flag("type", "Type of the runtime. The only type is \"container\".")
  static let details: String = "Coffer runs plugins in a sandbox, and not in containers, so only Vault has runtimes."

  /// Empty if the command names none.
  static func selectedType(_ call: Invocation) throws(CommandFailure) -> String {
    let selected = Invocation.trimmed(call[type])
    guard ["", "container"].contains(selected) else {
      throw .remote("\"\(selected)\" is not a supported plugin runtime type")
    }
    return selected
  }

  /// The path of the runtime that the command names.
  static func path(_ call: Invocation, for purpose: String) throws(CommandFailure) -> String {
    if try selectedType(call).isEmpty { throw .local("-type is required for plugin runtime \(purpose)") }
    return "sys/plugins/runtimes/catalog/container/" + call.path()
  }
}

struct PluginRuntimeListCommand: Command {
  let words = ["plugin", "runtime", "list"]
  let synopsis = "List the plugin runtimes"
  let details = Runtimes.details
  let sharedFlags: SharedFlags = [.client, .format]
  var flags: [any AnyFlag] { [Runtimes.type] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    _ = try Runtimes.selectedType(call)
    let client = try call.client()
    let secret = try call.attempt("Error listing available plugin runtimes") { () throws(APIError) in
      try client.secret(APIRequest("GET", "sys/plugins/runtimes/catalog"))
    }
    let runtimes = secret?.data?["runtimes"]?.arrayValue ?? []
    if !output.isTable { return output.structured(.array(runtimes)) }
    let columns = ["name", "type", "oci_runtime", "cgroup_parent", "cpu_nanos", "memory_bytes"]
    output.line(
      Table.text(
        header: ["Name", "Type", "OCI Runtime", "Parent Cgroup", "CPU Nanos", "Memory Bytes"],
        rows: runtimes.map { runtime in columns.map { runtime[$0].cell } }))
  }
}

struct PluginRuntimeInfoCommand: Command {
  let words = ["plugin", "runtime", "info"]
  let synopsis = "Show a plugin runtime"
  let usage = "NAME"
  let details = Runtimes.details
  let arity = Arity.exactly(1)
  let sharedFlags: SharedFlags = [.client, .format, .field]
  var flags: [any AnyFlag] { [Runtimes.type] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let path = try Runtimes.path(call, for: "info retrieval")
    let client = try call.client()
    let data = try call.attempt("Error reading plugin runtime named \(call.path())") { () throws(APIError) in
      try client.secret(APIRequest("GET", path))?.data ?? [:]
    }
    if !output.field.isEmpty { return try output.value(of: output.field, in: data) }
    output.data(data)
  }
}

struct PluginRuntimeRegisterCommand: Command {
  let words = ["plugin", "runtime", "register"]
  let synopsis = "Add a plugin runtime, which Coffer refuses"
  let usage = "NAME"
  let details = Runtimes.details
  let arity = Arity.exactly(1)
  private let program = Flag<String>("oci_runtime", "OCI runtime that runs the containers.")
  private let cgroup = Flag<String>("cgroup_parent", "Parent cgroup of each container.")
  private let cpu = Flag<Int64>("cpu_nanos", default: 0, "CPU limit of each container, in billionths of a core.")
  private let memory = Flag<Int64>("memory_bytes", default: 0, "Memory limit of each container.")
  private let isRootless = Flag<Bool>("rootless", "Whether the runtime runs without root.")
  var flags: [any AnyFlag] { [Runtimes.type, program, cgroup, cpu, memory, isRootless] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let path = try Runtimes.path(call, for: "registration")
    let body: JSONObject = [
      "oci_runtime": .string(call[program]), "cgroup_parent": .string(call[cgroup]), "cpu_nanos": .int(call[cpu]),
      "memory_bytes": .int(call[memory]), "rootless": .bool(call[isRootless]),
    ]
    let client = try call.client()
    _ = try call.attempt("Error registering plugin runtime \(call.path())") { () throws(APIError) in
      try client.put(path, body)
    }
    call.print("Success! Registered plugin runtime: \(call.path())")
  }
}

struct PluginRuntimeDeregisterCommand: Command {
  let words = ["plugin", "runtime", "deregister"]
  let synopsis = "Remove a plugin runtime"
  let usage = "NAME"
  let details = Runtimes.details
  let arity = Arity.exactly(1)
  var flags: [any AnyFlag] { [Runtimes.type] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let path = try Runtimes.path(call, for: "deregistration")
    let client = try call.client()
    _ = try call.attempt("Error deregistering plugin runtime named \(call.path())") { () throws(APIError) in
      try client.delete(path)
    }
    call.print("Success! Deregistered plugin runtime (if it was registered): \(call.path())")
  }
}
