internal import Client
internal import CommandFramework
internal import FieldCopies
internal import JSONText
internal import Primitives

struct KVFindCommand: Command {
  let words = ["kv", "find"]
  let synopsis = "Find secrets by name, field or value"
  let usage = "PATH [TEXT]"
  let details = """
    Finds secrets below a path whose name contains TEXT. Case does not matter. TEXT can have
    wildcards: ? for one character, * for any characters in a segment, and ** across segments. With
    -fields, the command also searches the names of fields. -value finds the secrets that contain a
    value, such as a leaked password, also inside objects and lists. Space and newlines around the
    value do not matter. From 12 bytes on, it can be a part of a text. Values are never printed.

        $ coffer kv find secret/ postgres
        $ coffer kv find -fields secret/ api_key
        $ coffer kv find -value=- secret/ < leaked.txt

    -fields and -value read the newest version of each secret. The exit status is 2 if nothing was
    found.
    """
  let arity = Arity.between(1, 2)
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let fields = Flag<Bool>("fields", "Search the names of fields, too.")
  private let value = Flag<String>("value", "Find secrets that contain this value; - reads it from standard input.")
  var flags: [any AnyFlag] { [fields, value] }

  private struct Match {
    let key: String
    let field: String
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let text = call.argument(1).trimmingWhitespace()
    if text.isEmpty && !call.isSet(value) { throw .local("Missing search text: use TEXT or -value") }
    let searchValue = (call[value] == "-" ? try Self.input(call) : call[value]).trimmingWhitespace()
    if call.isSet(value) && searchValue.isEmpty { throw .local("The value to search for is empty") }
    if call.path(0).isEmpty { throw .local("PATH must begin with the mount of a KV engine, such as secret/") }
    var client = try call.client()
    // Otherwise, one search would empty the list of `coffer unused`.
    client.configuration.headers.append(("X-Coffer-Check", "true"))
    let target = try KVPath(call, client, mount: "", argument: call.argument(0))
    let folder = target.key.isEmpty ? "" : target.key + "/"
    let tree = KVTree(root: target, client: client)
    try call.showPolicy { policy in
      tree.require(below: folder, &policy)
      if call[fields] || call.isSet(value) { policy.allow(.read, path: target.api("data", folder + "*")) }
    }
    var matches: [Match] = []
    for key in try tree.visibleKeys(below: folder, call) {
      let path = "\(target.mount)/\(key)"
      let isNamed = text.isEmpty || Self.matches(key, text)
      if !call.isSet(value) && isNamed { matches.append(Match(key: path, field: "")) }
      guard call[fields] || call.isSet(value) else { continue }
      for member in try data(call, tree.client, target, key) {
        if call.isSet(value) {
          if SearchedValue(searchValue).isIn(member.value)
            && (isNamed || call[fields] && Self.matches(member.name, text))
          {
            matches.append(Match(key: path, field: member.name))
          }
        } else if Self.matches(member.name, text) {
          matches.append(Match(key: path, field: member.name))
        }
      }
    }
    if output.isTable {
      if matches.isEmpty { throw .remote("Nothing found below \(target.api("metadata"))") }
      output.line(Table.text(header: ["Key", "Field"], rows: matches.map { [$0.key, $0.field] }))
    } else {
      output.structured(.array(matches.map { ["key": .string($0.key), "field": .string($0.field)] }))
      if matches.isEmpty { throw CommandFailure(status: 2) }
    }
  }

  private static func input(_ call: Invocation) throws(CommandFailure) -> String {
    do throws(FileError) { return try TextFile.text(call.environment.readInput().get()) } catch {
      throw .local("Error reading the value: \(error)")
    }
  }

  private static func matches(_ name: String, _ text: String) -> Bool {
    let name = name.lowercased()
    let text = text.lowercased()
    if text.contains("*") || text.contains("?") { return PathGlob(text).matches(name) }
    return name.contains(text)
  }

  /// Empty if the newest version is deleted. If the token is not allowed to read the secret, prints a warning.
  private func data(
    _ call: Invocation, _ client: APIClient, _ target: KVPath, _ key: String
  ) throws(CommandFailure) -> [JSONObject.Member] {
    let path = target.api("data", key)
    let secret = try call.attempt("Error reading \(path)") { () throws(APIError) -> Secret? in
      do throws(APIError) { return try client.read(path) } catch {
        guard error.status == 403 else { throw error }
        call.warn("Skipped, because the token is not allowed to read it: \(path)")
        return nil
      }
    }
    return (target.isVersioned ? secret?.data?["data"]?.objectValue : secret?.data)?.members ?? []
  }
}
