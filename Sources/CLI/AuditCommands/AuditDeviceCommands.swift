internal import Client
internal import CommandFramework
internal import Commands
internal import JSONText
internal import Primitives

struct AuditListCommand: Command {
  let words = ["audit", "list"]
  let synopsis = "List audit devices"
  let sharedFlags: SharedFlags = [.client, .format, .detailed]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try call.attempt("Error listing audits") { () throws(APIError) in
      try client.secret(APIRequest("GET", "sys/audit"))
    }
    let devices = MountListTable.mounts(secret)
    if devices.isEmpty {
      if output.isTable { output.line("No audit devices are enabled.") } else { output.structured([:]) }
      throw CommandFailure(status: 2)
    }
    if !output.isTable { return output.structured(.object(JSONObject(members: devices))) }
    func text(_ value: JSONValue?) -> String { value?.plainText ?? "" }
    let detailed = output.isDetailed
    output.line(
      Table.text(
        header: ["Path", "Type", "Description"] + (detailed ? ["Replication", "Options"] : []),
        rows: devices.map { device in
          let row = [device.name, text(device.value["type"]), text(device.value["description"])]
          if !detailed { return row }
          let options = device.value["options"]?.objectValue?.sorted.members ?? []
          return row + [
            device.value["local"]?.boolValue == true ? "local" : "replicated",
            options.map { "\($0.name)=\($0.value.plainText)" }.joined(separator: " "),
          ]
        }))
  }
}

struct AuditEnableCommand: Command {
  let words = ["audit", "enable"]
  let synopsis = "Enable an audit device"
  let usage = "TYPE [K=V ...]"
  let details = """
    Coffer records every request on the device before it sends the response.

        $ coffer audit enable file file_path=/var/log/coffer/audit.log
    """
  let arity = Arity.custom(
    1...Int.max,
    few: "Error enabling audit device: audit type missing. Valid types include 'file', 'socket' and 'syslog'.", many: ""
  )
  let takesData = true
  let argumentKinds: [ArgumentKind] = [.word(["file", "http", "socket", "syslog"])]
  private let path = Flag<String>("path", "Path of the device. The type by default.")
  private let note = Flag<String>("description", "Description of the device.")
  private let local = Flag<Bool>("local", "Do not replicate the device to other clusters.")
  var flags: [any AnyFlag] { [path, note, local] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let type = Invocation.trimmed(call.argument(0))
    let path = call.given(path).map(Invocation.trimmed) ?? type
    let options = try DataArguments.parse(call.arguments.dropFirst(), call.environment)
    let client = try call.client()
    let body: JSONObject = [
      "type": .string(type), "description": .string(call[note]), "options": .object(options),
      "local": .bool(call[local]),
    ]
    _ = try call.attempt("Error enabling audit device") { () throws(APIError) in
      try client.put("sys/audit/\(path)", body)
    }
    call.print("Success! Enabled the \(type) audit device at: \(path)/")
  }
}

struct AuditDisableCommand: Command {
  let words = ["audit", "disable"]
  let synopsis = "Disable an audit device"
  let usage = "PATH"
  let details = """
    Existing log files stay. Their hashed values can no longer be compared with known values,
    because the device's HMAC key is deleted.

        $ coffer audit disable file/
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.auditDevice]

  func run(_ call: Invocation) throws(CommandFailure) {
    let path = call.path()
    let client = try call.client()
    _ = try call.attempt("Error disabling audit device") { () throws(APIError) in
      try client.delete("sys/audit/\(path)")
    }
    call.print("Success! Disabled audit device (if it was enabled) at: \(path)/")
  }
}
