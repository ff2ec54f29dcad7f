internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Shared code of the namespace commands. A server without namespaces reports an unsupported path, which is replaced by
/// a clear message.
private enum Namespaces {
  static func attempt<R>(
    _ call: Invocation, _ what: String, _ body: () throws(APIError) -> R
  ) throws(CommandFailure) -> R {
    try call.attempt(what) { () throws(APIError) in
      do throws(APIError) { return try body() } catch {
        if error.code == .unsupportedPath { throw .malformed("this server does not support namespaces") }
        throw error
      }
    }
  }

  /// Nil if the server supports namespaces, but has none there.
  static func read(_ request: APIRequest, _ client: APIClient) throws(APIError) -> Secret? {
    do throws(APIError) { return try client.secret(request) } catch {
      guard case .refused(let response) = error, response.status == 404, response.errors.isEmpty else { throw error }
      return nil
    }
  }

  static func metadata(_ texts: KeyValueFlag) -> JSONValue {
    .object(JSONObject(texts.entries.map { ($0.key, JSONValue.string($0.value)) }))
  }

  static func show(_ secret: Secret?, _ output: Output, otherwise message: String) throws(CommandFailure) {
    guard let secret, secret.data != nil || secret.wrapInfo != nil else { return output.line(message) }
    if output.field.isEmpty, output.isTable, let data = secret.data {
      output.warnings(of: secret)
      return output.data(data)
    }
    try output.secret(secret)
  }
}

struct NamespaceListCommand: Command {
  let words = ["namespace", "list"]
  let synopsis = "List the child namespaces"
  let sharedFlags: SharedFlags = [.client, .format, .detailed]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try Namespaces.attempt(call, "Error listing namespaces") { () throws(APIError) in
      try Namespaces.read(APIRequest("GET", "sys/namespaces", query: [("list", "true")]), client)
    }
    guard secret?.data?["keys"] != nil else { throw .remote("No namespaces found") }
    try output.list(secret, "sys/namespaces")
  }
}

struct NamespaceLookupCommand: Command {
  let words = ["namespace", "lookup"]
  let synopsis = "Show a namespace"
  let usage = "PATH"
  let arity = Arity.exactly(1)
  let sharedFlags: SharedFlags = [.client, .format, .field]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try Namespaces.attempt(call, "Error looking up namespace") { () throws(APIError) in
      try Namespaces.read(APIRequest("GET", "sys/namespaces/\(call.path())"), client)
    }
    guard secret != nil else { throw .remote("Namespace not found") }
    try Namespaces.show(secret, output, otherwise: "")
  }
}

struct NamespaceCreateCommand: Command {
  let words = ["namespace", "create"]
  let synopsis = "Create a namespace"
  let usage = "PATH"
  let arity = Arity.exactly(1)
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let custom = Flag<KeyValueFlag>("custom-metadata", "Custom metadata, as KEY=VALUE. Repeatable.")
  var flags: [any AnyFlag] { [custom] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try Namespaces.attempt(call, "Error creating namespace") { () throws(APIError) in
      try client.put("sys/namespaces/\(call.path())", ["custom_metadata": Namespaces.metadata(call[custom])])
    }
    try Namespaces.show(secret, output, otherwise: "Success! Namespace created at: \(call.path())/")
  }
}

struct NamespacePatchCommand: Command {
  let words = ["namespace", "patch"]
  let synopsis = "Change the custom metadata of a namespace"
  let usage = "PATH"
  let arity = Arity.exactly(1)
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let custom = Flag<KeyValueFlag>("custom-metadata", "Custom metadata, as KEY=VALUE. Repeatable.")
  private let remove = Flag<[String]>("remove-custom-metadata", "Key of custom metadata to remove. Repeatable.")
  var flags: [any AnyFlag] { [custom, remove] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    var metadata = Namespaces.metadata(call[custom]).objectValue ?? [:]
    for name in call[remove] { metadata[name] = .null }
    let client = try call.client()
    let body: JSONObject = ["custom_metadata": .object(metadata)]
    let secret = try Namespaces.attempt(call, "Error patching namespace") { () throws(APIError) in
      try client.patch("sys/namespaces/\(call.path())", body)
    }
    try Namespaces.show(secret, output, otherwise: "Success! Namespace patched at: \(call.path())/")
  }
}

struct NamespaceDeleteCommand: Command {
  let words = ["namespace", "delete"]
  let synopsis = "Delete a namespace with all its data"
  let usage = "PATH"
  let details: String = """
    Revokes its leases and tokens, and deletes its mounts. Delete its children first. The command waits
    for up to ten seconds; after that, the server goes on alone.
    """
  let arity = Arity.exactly(1)

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    let secret = try Namespaces.attempt(call, "Error deleting namespace") { () throws(APIError) in
      try client.delete("sys/namespaces/\(call.path())")
    }
    if let secret { try call.output().warnings(of: secret) }
    if secret?.data?["status"] == "in-progress", !Self.ends(call.path(), client) {
      return call.print(
        "The deletion has begun. See its state with: \(call.programName) namespace lookup \(call.path())")
    }
    call.print("Success! Namespace deleted at: \(call.path())/")
  }

  /// A token may be allowed to delete a namespace, but not to read it.
  private static func ends(_ name: String, _ client: APIClient) -> Bool {
    do throws(APIError) { return try client.awaitDeletion(ofNamespace: name) == nil } catch { return false }
  }
}

struct NamespaceLockCommand: Command {
  let words = ["namespace", "lock"]
  let synopsis = "Lock the API of a namespace"
  let usage = "[PATH]"
  let details = """
    The server refuses all requests for the namespace. The command prints the key that unlocks it.
    """
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.client, .format, .field]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try Namespaces.attempt(call, "Error locking namespace") { () throws(APIError) in
      try client.put("sys/namespaces/api-lock/lock/\(call.path())", nil)
    }
    try Namespaces.show(secret, output, otherwise: "Success! Namespace locked: \(call.path())/")
  }
}

struct NamespaceUnlockCommand: Command {
  let words = ["namespace", "unlock"]
  let synopsis = "Unlock the API of a namespace"
  let usage = "[PATH]"
  let details = """
    Needs the key that "namespace lock" printed, as -unlock-key, or a root token.
    """
  let arity = Arity.between(0, 1)

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    let body: JSONObject = ["unlock_key": .string(call[ClientFlags.unlockKey])]
    _ = try Namespaces.attempt(call, "Error unlocking namespace") { () throws(APIError) in
      try client.put("sys/namespaces/api-lock/unlock/\(call.path())", body)
    }
    call.print(
      "Success! Namespace unlocked: \(call.path().isEmpty ? client.configuration.namespace : call.path() + "/")")
  }
}
