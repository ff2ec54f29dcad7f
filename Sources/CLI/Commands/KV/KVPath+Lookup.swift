internal import Client
internal import JSONText
internal import Primitives

/// Questions about a key beside the request that a command was asked for. The token may lack the right to ask them.
extension KVPath {
  /// A secret with only deleted versions exists. Nil if the token may not look.
  /// - Parameter key: a key in this mount, or a folder with a slash at its end.
  func exists(_ key: String, _ client: APIClient) throws(APIError) -> Bool? {
    let isFolder = key.hasSuffix("/")
    // The metadata comes first, because the audit log would count a read of the data as a use of the secret.
    for area in isVersioned && !isFolder ? ["metadata", "data"] : ["metadata"] {
      if let data = try Self.look(at: api(area, key), isList: isFolder, client) { return !data.isEmpty }
    }
    return nil
  }

  /// The metadata of the key's versions by their numbers. Nil if the token may not look.
  func versions(_ client: APIClient) throws(APIError) -> JSONObject? {
    try Self.look(at: api("metadata"), isList: false, client).map { $0["versions"]?.objectValue ?? [:] }
  }

  /// Empty if nothing is there, and nil if the token may not look.
  private static func look(at path: String, isList: Bool, _ client: APIClient) throws(APIError) -> JSONObject? {
    var request = APIRequest("GET", path, query: isList ? [("list", "true")] : [])
    request.isPreflight = true
    var client = client
    client.announce = { _ in }
    do throws(APIError) { return try client.secret(request, absentIsNil: true)?.data ?? [:] } catch {
      if case .needsApproval = error { return nil }
      if error.status == 403 { return nil }
      throw error
    }
  }
}
