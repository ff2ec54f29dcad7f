internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import SecretMemory

/// Why the forge does not confirm a user.
struct ForgeError: Error, Equatable {
  /// For the client. Contains nothing of the forge's response but its status.
  let description: String
  /// The forge does not accept the token.
  var isRefusal = false
}

/// The parts of GitHub's REST API that a login needs. Gitea and Forgejo have them, too.
struct ForgeClient {
  private static let defaultURL = "https://api.github.com/"
  private static let maxPages = 50

  /// Ends in "/". Empty for GitHub.
  let baseURL: String
  let http: any HTTPClient

  static func isValid(_ url: String) -> Bool {
    let scheme = ["https://", "http://"].first { url.lowercased().hasPrefix($0) }
    guard let scheme else { return false }
    let rest = url.dropFirst(scheme.utf8.count)
    return !rest.hasPrefix("/") && rest.utf8.allSatisfy { $0 > 0x20 && $0 != 0x7F && !"?#".utf8.contains($0) }
  }

  func organizationID(_ name: String) throws(ForgeError) -> Int64 {
    let path = "orgs/" + PercentEncoding.encode(name)
    guard let id = try get(path, token: nil).body["id"]?.int64Value, id > 0 else { throw Self.malformed(path) }
    return id
  }

  /// The user's login name.
  func user(_ token: SecretBytes?) throws(ForgeError) -> String {
    guard let name = try get("user", token: token).body["login"]?.stringValue, !name.isEmpty else {
      throw Self.malformed("user")
    }
    return name
  }

  func organizationIDs(_ token: SecretBytes) throws(ForgeError) -> [Int64] {
    try list("user/orgs", token).compactMap { $0["id"]?.int64Value }
  }

  /// The names and short names of the user's teams in an organization.
  func teams(_ token: SecretBytes, organizationID: Int64) throws(ForgeError) -> [String] {
    var names: [String] = []
    for team in try list("user/teams", token) where team["organization"]?["id"]?.int64Value == organizationID {
      guard let name = team["name"]?.stringValue, !name.isEmpty else { continue }
      names.append(name)
      if let slug = team["slug"]?.stringValue, !slug.isEmpty, slug != name { names.append(slug) }
    }
    return names
  }

  // MARK: Requests

  private func list(_ path: String, _ token: SecretBytes) throws(ForgeError) -> [JSONValue] {
    var elements: [JSONValue] = []
    for page in 1...Self.maxPages {
      let (body, response) = try get(path + (page == 1 ? "?" : "?page=\(page)&") + "per_page=100", token: token)
      guard let found = body.arrayValue else { throw Self.malformed(path) }
      elements += found
      // Gitea has its own size of pages, and for some lists no link to the next one.
      let total = response[header: "X-Total-Count"].flatMap { Int($0) } ?? 0
      let hasNext = response[header: "Link"]?.contains("rel=\"next\"") == true || elements.count < total
      if !hasNext || found.isEmpty { return elements }
    }
    throw ForgeError(description: "\(path): too many pages")
  }

  private func get(_ path: String, token: SecretBytes?) throws(ForgeError) -> (
    body: JSONValue, response: OutboundResponse
  ) {
    var request = OutboundRequest("GET", (baseURL.isEmpty ? Self.defaultURL : baseURL) + path)
    request.headers = [("Accept", "application/json"), ("User-Agent", "coffer")]
    if let token {
      request.headers.append(("Authorization", "Bearer " + token.withBytes { String(decoding: $0, as: UTF8.self) }))
    }
    let response: OutboundResponse
    do throws(HTTPClientError) { response = try Retries.brief.endingAtTimeout.send(request, with: http) } catch {
      throw ForgeError(description: "GET \(request.url): \(error)")
    }
    guard response.status == 200 else {
      throw ForgeError(
        description: "the forge responded with status \(response.status) to GET \(request.url)",
        isRefusal: response.status == 401 || response.status == 403)
    }
    guard let body = try? JSONParser.parse(response.body) else {
      http.noteUnusableResponse()
      throw Self.malformed(path)
    }
    return (body, response)
  }

  private static func malformed(_ path: String) -> ForgeError {
    ForgeError(description: "\(path): the response is not as expected")
  }
}
