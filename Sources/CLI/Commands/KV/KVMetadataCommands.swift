internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

extension KVPath {
  /// Fails if the engine has no metadata.
  fileprivate func metadataPath() throws(CommandFailure) -> String {
    guard isVersioned else { throw .local("Metadata not supported on KV Version 1") }
    return api("metadata")
  }
}

struct KVMetadataGetCommand: Command {
  let words = ["kv", "metadata", "get"]
  let synopsis = "Show the settings and versions of a secret"
  let usage = "KEY"
  let details = """
    Shows the settings and the versions of a secret, without its data.

        $ coffer kv metadata get secret/app
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let mount = KVFlags.mount
  var flags: [any AnyFlag] { [mount] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let path = try KVPath(call, client, mount: call[mount], argument: call.argument(0)).metadataPath()
    let secret = try call.attempt("Error reading \(path)") { () throws(APIError) in try client.read(path) }
    guard let secret else { throw .remote("No value found at \(path)") }
    if secret.data == nil && secret.wrapInfo == nil {
      call.environment.writeError("No value found at \(path)", color: .red)
      output.warnings(of: secret)
      throw CommandFailure(status: 2)
    }
    guard output.field.isEmpty, output.isTable, secret.wrapInfo == nil, var data = secret.data else {
      return try output.secret(secret)
    }
    let versions = data["versions"]?.objectValue ?? [:]
    data["versions"] = nil
    output.warnings(of: secret)
    output.secretPath(path, title: "Metadata Path")
    output.section("Metadata", data)
    for version in versions.members.sorted(by: { (Int64($0.name) ?? 0) < (Int64($1.name) ?? 0) }) {
      output.line("")
      output.section("Version \(version.name)", version.value.objectValue ?? [:])
    }
  }
}

/// The flags for settings that `put` and `patch` share.
private struct KVMetadataFlags {
  let mount = KVFlags.mount
  let casRequired = Flag<Bool>(
    "cas-required", "Require check-and-set: refuse writes that do not name the current version.")
  let maxVersions = Flag<Int64>("max-versions", default: -1, "Number of versions to keep.")
  let deleteAfter = Flag<TimeSpan>("delete-version-after", "Delete versions at this age.").protecting
  let custom = Flag<KeyValueFlag>("custom-metadata", "Custom metadata, as KEY=VALUE. Repeatable.")
  var all: [any AnyFlag] { [mount, casRequired, maxVersions, deleteAfter, custom] }

  func body(_ call: Invocation) throws(CommandFailure) -> JSONObject {
    var body = JSONObject()
    if let count = try KVFlags.number(maxVersions, call) { body["max_versions"] = .int(count) }
    if let required = call.given(casRequired) { body["cas_required"] = .bool(required) }
    if let age = call.given(deleteAfter) { body["delete_version_after"] = .string(age.goDescription) }
    if let entries = call.given(custom)?.entries {
      body["custom_metadata"] = .object(JSONObject(entries.map { ($0.key, JSONValue.string($0.value)) }))
    }
    return body
  }
}

struct KVMetadataPutCommand: Command {
  let words = ["kv", "metadata", "put"]
  let synopsis = "Set the settings of a secret"
  let usage = "KEY"
  let details = """
    Sets the settings of a secret, which need not exist yet. All custom metadata is replaced.

        $ coffer kv metadata put -max-versions=5 -custom-metadata=owner=ops secret/app
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let settings = KVMetadataFlags()
  var flags: [any AnyFlag] { settings.all }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let path = try KVPath(changing: call.argument(0), mount: call[settings.mount], call, client).metadataPath()
    let body = try settings.body(call)
    let secret = try call.attempt("Error writing data to \(path)") { () throws(APIError) in try client.put(path, body) }
    try output.written(secret, path)
  }
}

struct KVMetadataPatchCommand: Command {
  let words = ["kv", "metadata", "patch"]
  let synopsis = "Change some settings of a secret"
  let usage = "KEY"
  let details = """
    Changes the given settings and keeps the others.

        $ coffer kv metadata patch -custom-metadata=tier=1 -remove-custom-metadata=owner secret/app
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let settings = KVMetadataFlags()
  private let remove = Flag<[String]>("remove-custom-metadata", "Key of custom metadata to remove. Repeatable.")
  var flags: [any AnyFlag] { settings.all + [remove] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let path = try KVPath(changing: call.argument(0), mount: call[settings.mount], call, client).metadataPath()
    var body = try settings.body(call)
    if call.isSet(remove) {
      var custom = body["custom_metadata"]?.objectValue ?? [:]
      for name in call[remove] { custom[name] = .null }
      body["custom_metadata"] = .object(custom)
    }
    let secret = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try client.patch(path, body)
    }
    try output.written(secret, path)
  }
}

struct KVMetadataDeleteCommand: Command {
  let words = ["kv", "metadata", "delete"]
  let synopsis = "Remove a secret with all its versions"
  let usage = "KEY"
  let details = """
    Permanently removes a secret with all its versions and settings.

        $ coffer kv metadata delete secret/app
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let mount = KVFlags.mount
  var flags: [any AnyFlag] { [mount] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let target = try KVPath(changing: call.argument(0), mount: call[mount], call, client)
    let path = try target.metadataPath()
    let (secret, isUnchanged) = try call.attempt("Error deleting \(path)") { () throws(APIError) in
      try client.change(APIRequest("DELETE", path))
    }
    if isUnchanged { return try target.reportUnchanged(call, client) }
    try output.deleted(secret, path)
  }
}
