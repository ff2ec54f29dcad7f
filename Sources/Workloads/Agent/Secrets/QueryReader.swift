package import Client
internal import JSONText
internal import Primitives
package import SecretMemory
internal import WorkloadAccess

/// Why there is no secret.
package struct SecretError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String
  /// Whether the server refused the request. The token can be the reason.
  package let isForbidden: Bool
  /// What to change. It is apart from the description, which scripts compare.
  var cause: String?
  var needsApproval: Bool = false

  package init(_ description: String, isForbidden: Bool = false) {
    self.description = description
    self.isForbidden = isForbidden
  }
}

/// The response to a query.
struct FetchedSecret: Sendable {
  let secret: Secret
  /// The path that a watch names when the secret changes or ends; nil if there is none.
  let changingPath: String?
  let credential: IssuedCredential

  /// - Parameters:
  ///   - path: of the request.
  ///   - isRepeatable: the same request returns the same secret, until somebody changes it.
  init(_ secret: Secret, path: String, isRepeatable: Bool = false) {
    self.secret = secret
    credential = IssuedCredential(secret, issuedAt: path)
    changingPath = credential.certificatePath ?? (isRepeatable || !secret.leaseID.isEmpty ? path : nil)
  }
}

/// Asks the server for secrets.
package struct QueryReader: Sendable {
  private let server: ServerAccess

  package init(_ server: ServerAccess) { self.server = server }

  package func fetch(_ query: SecretQuery, token: SecretBytes?) throws(SecretError) -> Secret {
    try fetchWithPath(query, token: token, findsCause: false).secret
  }

  /// - Parameter findsCause: allows further requests after an error.
  func fetchWithPath(_ query: SecretQuery, token: SecretBytes?, findsCause: Bool) throws(SecretError) -> FetchedSecret {
    var client = server.client(token: token)
    if server.listedMounts.withLock({ $0.contains { query.path.hasPrefix($0) } }) { client = client.withUntrustedPaths }
    var place = APIPath(query.path, area: "", mount: nil)
    do throws(APIError) {
      switch query.kind {
      case .read:
        let (path, parameters) = Self.split(query.path)
        let mount = try Self.mount(of: path, client)
        place = APIPath(path, area: "data", mount: mount)
        let secret = try read(place, parameters, client)
        // A numbered version never changes.
        let isRepeatable = mount?.type == "kv" ? parameters.isEmpty : CredentialPaths.isStaticRole(place.text)
        return FetchedSecret(secret, path: place.text, isRepeatable: isRepeatable)
      case .list:
        let mount = try Self.mount(of: query.path, client)
        if let mount, mount.type == "kv" { server.listedMounts.withLock { _ = $0.insert(mount.path) } }
        place = APIPath(query.path, area: "metadata", mount: mount)
        return FetchedSecret(try list(place.text, client), path: place.text)
      case .write:
        place = APIPath(query.path, area: "data", mount: try Self.mount(of: query.path, client))
        return FetchedSecret(try write(query, place, client), path: place.text)
      case .certificate: return FetchedSecret(try write(query, place, client), path: place.text)
      }
    } catch {
      var failure = SecretError("\(query.name): \(error.line)", isForbidden: error.status == 403)
      if case .needsApproval = error { failure.needsApproval = true }
      if findsCause { failure.cause = Self.cause(of: error, query.kind, place.text, client) }
      throw failure
    }
  }

  // MARK: Requests

  /// What the token can find out about a request that failed.
  private static func cause(of error: APIError, _ kind: SecretQuery.Kind, _ path: String, _ client: APIClient)
    -> String?
  {
    guard TokenView.explains(path) else { return nil }
    func ask(_ path: String) -> JSONObject? { (try? client.read(path))?.data }
    if case .malformed = error { return TokenView(mounts: ask(TokenView.mountsPath), rules: nil).causeOfAbsence(path) }
    // Without a response about its rules, the token itself may be the cause.
    guard error.isFromServer, error.status == 403, let rules = ask(TokenView.rulesPath) else { return nil }
    let capability = kind == .read || kind == .list ? kind.rawValue : "update"
    return TokenView(mounts: ask(TokenView.mountsPath), rules: rules).causeOfDenial(capability, path)
  }

  private func read(
    _ place: APIPath, _ parameters: [(name: String, value: String)], _ client: APIClient
  ) throws(APIError) -> Secret {
    guard let secret = try client.read(place.text, query: parameters), !Self.isDeleted(secret, place) else {
      throw .malformed("no secret exists at \(place.text)")
    }
    return secret
  }

  private func list(_ path: String, _ client: APIClient) throws(APIError) -> Secret {
    guard let secret = try client.list(path) else { return Secret() }
    guard secret.hasEnvelope, secret.data != nil || secret.warnings != nil else {
      throw .malformed("the response contains no list")
    }
    return secret
  }

  private func write(_ query: SecretQuery, _ place: APIPath, _ client: APIClient) throws(APIError) -> Secret {
    let body = JSONObject(query.arguments.map { ($0.key, JSONValue.string($0.value)) }).sorted
    guard query.kind == .write else {
      guard let secret = try client.put(query.path, body), secret.data?["certificate"]?.stringValue?.isEmpty == false
      else { throw .malformed("the response contains no certificate") }
      return secret
    }
    return try client.put(place.text, place.isVersioned ? ["data": .object(body)] : body) ?? Secret()
  }

  /// Version 2 of the KV engine returns the metadata of deleted versions.
  private static func isDeleted(_ secret: Secret, _ place: APIPath) -> Bool {
    guard place.isVersioned, let data = secret.data else { return false }
    return data["data"]?.isNull == true && data["metadata"]?["deletion_time"]?.stringValue?.isEmpty == false
      || data["data"]?.isNull == true && data["metadata"]?["destroyed"]?.boolValue == true
  }

  /// `a/b?version=2` is a path with a query.
  private static func split(_ text: String) -> (path: String, query: [(name: String, value: String)]) {
    guard let mark = text.firstIndex(of: "?") else { return (text, []) }
    let parameters = text[text.utf8.index(after: mark)...].split(separator: "&").map { parameter in
      let parts = parameter.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map { part in
        PercentEncoding.decode(Array(part.utf8), plusIsSpace: true) ?? String(part)
      }
      return (name: parts[0], value: parts.count > 1 ? parts[1] : "")
    }
    return (String(text[..<mark]), parameters)
  }

  /// Nil if the server does not say it. The path is then used as it is.
  private static func mount(of path: String, _ client: APIClient) throws(APIError) -> MountLookup? {
    do throws(APIError) { return try client.mount(of: path) } catch {
      if error.isRefusal { return nil }
      throw error
    }
  }
}

/// The path of a request for a path in a template. Version 2 of the KV engine has `data/` or `metadata/` after its
/// mount, which templates can leave out.
struct APIPath: Sendable, Equatable {
  let text: String
  let isVersioned: Bool

  init(_ path: String, area: String, mount: MountLookup?) {
    guard let mount, mount.isVersioned, mount.type.isEmpty || mount.type == "kv" else {
      text = path
      isVersioned = false
      return
    }
    let mountPath = mount.path.hasSuffix("/") ? mount.path : mount.path + "/"
    guard (path + "/").hasPrefix(mountPath) else {
      text = path
      isVersioned = false
      return
    }
    let key = String(decoding: path.utf8.dropFirst(mountPath.utf8.count), as: UTF8.self)
    let areas = area == "metadata" ? ["metadata"] : ["data", "metadata", "subkeys"]
    let isComplete = areas.contains { key == $0 || key.hasPrefix($0 + "/") }
    text = isComplete ? path : mountPath + area + (key.isEmpty ? "" : "/" + key)
    isVersioned = isComplete ? key.hasPrefix("data/") : true
  }
}
