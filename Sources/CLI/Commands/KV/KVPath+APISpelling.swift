package import Client
package import CommandFramework
internal import Primitives

/// Policies and templates spell the secret `secret/app` as `secret/data/app`, and people copy that into commands. A
/// change would then succeed, and miss the secret. So it is refused if the key begins with `data/` or `metadata/` and
/// does not exist, while the key without that part does. Other keys cost no request.
extension KVPath {
  /// For a command that changes the secret at the path.
  package init(changing argument: String, mount: String, _ call: Invocation, _ client: APIClient)
    throws(CommandFailure)
  {
    try self.init(call, client, mount: mount, argument: argument)
    try refuseAPISpelling(of: key, call, client)
  }

  /// - Parameter key: a key in this mount, or a folder with a slash at its end.
  package func refuseAPISpelling(of key: String, _ call: Invocation, _ client: APIClient) throws(CommandFailure) {
    let problem = try call.attempt("Error looking for \(mount)/\(key)") { () throws(APIError) in
      try spellingProblem(of: key, client)
    }
    if let problem { throw .remote(problem) }
  }

  /// For a command that changes secrets with these names in the folder at the path.
  package func refuseAPISpelling(ofFolderWith names: [String], _ call: Invocation, _ client: APIClient)
    throws(CommandFailure)
  {
    if key.isEmpty { return }
    // A token that may not list can still find the single secrets.
    for name in [""] + names { try refuseAPISpelling(of: "\(key)/\(name)", call, client) }
  }

  /// Nil if the change can go on, also because the token may not look.
  func spellingProblem(of key: String, _ client: APIClient) throws(APIError) -> String? {
    let segments = key.split(separator: "/").filter { $0 != "." }
    guard segments.count > 1, let area = segments.first, area == "data" || area == "metadata" else { return nil }
    let isFolder = key.hasSuffix("/")
    let meant = segments.dropFirst().joined(separator: "/") + (isFolder ? "/" : "")
    guard try exists("\(area)/\(meant)", client) == false, try exists(meant, client) == true else { return nil }
    return "Nothing was changed: there is no \(isFolder ? "folder" : "secret") \(mount)/\(key). "
      + "Write it without \(area)/, as \(mount)/\(meant)"
  }
}
