internal import Client
internal import CommandFramework
internal import EnvironmentText
internal import JSONText
internal import Primitives

struct KVGetCommand: Command {
  let words = ["kv", "get"]
  let synopsis = "Read a secret"
  let usage = "KEY"
  let details = """
    Reads the newest version of a secret, or the version in -version.

        $ coffer kv get secret/app
        $ coffer kv get -mount=secret -field=password app
        $ coffer kv get -version=1 secret/app

    -format=env prints "export" lines for POSIX shells and direnv. For Compose, use "coffer exec".
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let mount = KVFlags.mount
  private let version = Flag<Int64>("version", default: 0, "Version to read. The engine must be versioned.")
  var flags: [any AnyFlag] { [mount, version] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = call.asksFor(format: "env") ? nil : try call.output()
    if output == nil, call.asksForField { throw .local("-format=env prints all fields, so it cannot have -field") }
    let client = try call.client()
    let target = try KVPath(call, client, mount: call[mount], argument: call.argument(0), isExact: true)
    let path = target.api("data")
    var query: [(name: String, value: String)] = []
    if let number = try KVFlags.number(version, call) {
      guard target.isVersioned else { throw .local("-version is not supported on KV Version 1") }
      query.append(("version", String(number)))
    }
    let secret = try call.attempt("Error reading \(path)") { () throws(APIError) in
      try client.read(path, query: query)
    }
    guard let secret else { throw target.missing(at: path) }
    let absence = target.absence(in: secret)
    if let absence, output?.field.isEmpty != true { throw .remote("No data found at \(path)").caused(by: absence) }
    defer { if let absence { call.suggestStep(after: absence) } }
    guard let output else {
      return try export(target.isVersioned ? secret.data?["data"]?.objectValue : secret.data, path, call)
    }
    if !target.isVersioned || secret.wrapInfo != nil {
      if !output.field.isEmpty || !output.isTable || secret.wrapInfo != nil { return try output.secret(secret) }
      output.warnings(of: secret)
      return output.section("Data", secret.data ?? [:])
    }
    try show(secret, path, output)
  }

  private func export(_ fields: JSONObject?, _ path: String, _ call: Invocation) throws(CommandFailure) {
    guard let fields else { throw .remote("No data found at \(path)") }
    do throws(SecretVariables.Refusal) {
      call.environment.writeOutput(Array(try SecretVariables(fields).exports.utf8))
    } catch { throw .remote("\(path): \(error)") }
  }

  private func show(_ secret: Secret, _ path: String, _ output: Output) throws(CommandFailure) {
    let data = secret.data?["data"]?.objectValue
    if !output.field.isEmpty {
      guard let data else { throw .remote("No data found at \(path)") }
      // A field with the name "data" takes precedence over the whole data.
      if output.field == "data" && data["data"] == nil { return try output.value(of: "data", in: secret) }
      output.warningsBesideField(of: secret)
      return try output.value(of: output.field, in: data)
    }
    if !output.isTable { return output.structured(secret.json) }
    output.warnings(of: secret)
    output.secretPath(path)
    if let metadata = secret.data?["metadata"]?.objectValue {
      output.section("Metadata", metadata)
      output.line("")
    }
    if let data { output.section("Data", data) }
  }
}
