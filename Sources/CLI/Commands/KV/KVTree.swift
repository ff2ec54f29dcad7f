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
    self.client = client.withUntrustedPaths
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

  /// Like `keys`, but prints a warning for folders that the token is not allowed to list. It scans if the token may.
  package func visibleKeys(below folder: String, _ call: Invocation) throws(CommandFailure) -> [String] {
    let path = root.api("metadata", folder)
    let extent = try call.attempt { () throws(APIError) in
      try root.scanExtent(of: folder.trimming("/"), client)
    }
    if let extent, let names = try call.attempt("Error listing \(path)", { () throws(APIError) in try scan(path) }) {
      if extent == .partial { call.warn("Folders that the token's policies deny are skipped below \(path)") }
      return names.map { folder + $0 }
    }
    return try keys(below: folder, call) { (path) throws(CommandFailure) in
      call.warn("Skipped, because the token is not allowed to list it: \(path)")
    }
  }

  /// Nil if the scan is refused where lists may work: by a slow filter, a proxy or Vault.
  private func scan(_ path: String) throws(APIError) -> [String]? {
    let pageSize = 5000
    var names: [String] = []
    while true {
      // Vault would take `GET` with `scan=true` for the read of a secret.
      let request = APIRequest(
        "SCAN", path, query: [("after", names.last ?? ""), ("limit", "\(pageSize)")])
      let response: Secret?
      do throws(APIError) { response = try client.secret(request, absentIsNil: true) } catch {
        if [400, 403, 405, 501].contains(error.status) { return nil }
        throw error
      }
      let page = (response?.data?["keys"]?.arrayValue ?? []).compactMap(\.stringValue)
      names += page
      if page.count != pageSize { return names }
    }
  }
}
