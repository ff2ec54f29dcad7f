package import Client
package import CommandFramework
internal import JSONText
internal import Primitives

/// All keys below a path of a KV engine.
package struct KVTree {
  let root: KVPath
  let client: APIClient

  package init(root: KVPath, client: APIClient) {
    self.root = root
    self.client = client
  }

  /// The sorted keys below a folder, with their paths below the mount. Folders that the token is not allowed to list
  /// are skipped and passed to `onDenied`.
  package func keys(
    below folder: String, _ call: Invocation, onDenied: (String) throws(CommandFailure) -> Void
  ) throws(CommandFailure) -> [String] {
    var found: [String] = []
    var folders = [folder]
    while let folder = folders.popLast() {
      let path = root.api("metadata", folder)
      var isDenied = false
      let secret = try call.attempt("Error listing \(path)") { () throws(APIError) -> Secret? in
        do throws(APIError) { return try client.list(path) } catch {
          guard error.status == 403 else { throw error }
          isDenied = true
          return nil
        }
      }
      if isDenied { try onDenied(path) }
      for name in (secret?.data?["keys"]?.arrayValue ?? []).compactMap(\.stringValue) {
        let key = folder + name
        if name.hasSuffix("/") { folders.append(key) } else { found.append(key) }
      }
    }
    return found.sorted()
  }

  /// Adds the right to list a folder and everything below it.
  package func require(below folder: String, _ policy: inout RequiredPolicy) {
    policy.allow(.list, path: root.api("metadata", folder + "*"))
  }

  /// Like `keys`, but prints a warning for folders that the token is not allowed to list.
  package func visibleKeys(below folder: String, _ call: Invocation) throws(CommandFailure) -> [String] {
    try keys(below: folder, call) { (path) throws(CommandFailure) in
      call.warn("Skipped, because the token is not allowed to list it: \(path)")
    }
  }
}
