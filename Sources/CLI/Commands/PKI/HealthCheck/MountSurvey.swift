internal import Client
internal import JSONText
internal import Primitives
internal import X509

/// Reads what the health checks need from the server, each path once.
final class MountSurvey {
  /// Why a path could not be read.
  struct Denied: Error { let path: String }

  let mount: String
  let now: Timestamp
  private let client: APIClient
  private var responses: StringMap<JSONObject> = [:]

  init(_ client: APIClient, mount: String, now: Timestamp) {
    self.client = client
    self.mount = mount
    self.now = now
  }

  /// The path with the mount, as findings show it.
  func endpoint(_ path: String) -> String { "/\(mount)/\(path)" }

  /// The data at a path below the mount; empty if there is none.
  func read(_ path: String) throws(Denied) -> JSONObject { try get("\(mount)/\(path)", isList: false) }

  /// The settings of the mount.
  func tuning() throws(Denied) -> JSONObject { try get("sys/mounts/\(mount)/tune", isList: false) }

  func names(_ path: String) throws(Denied) -> [String] {
    (try get("\(mount)/\(path)", isList: true)["keys"]?.arrayValue ?? []).compactMap(\.stringValue)
  }

  /// The texts of all policies but these.
  func policies(except names: [String]) throws(Denied) -> [(name: String, text: String)] {
    let list = try get("sys/policies/acl", isList: true)["keys"]?.arrayValue ?? []
    var policies: [(name: String, text: String)] = []
    for name in list.compactMap(\.stringValue) where !names.contains(where: { $0 == name }) {
      policies.append((name, try get("sys/policies/acl/" + name, isList: false)["policy"]?.stringValue ?? ""))
    }
    return policies
  }

  private func get(_ path: String, isList: Bool) throws(Denied) -> JSONObject {
    let key = (isList ? "LIST " : "GET ") + path
    if let known = responses[key] { return known }
    let secret: Secret?
    do throws(APIError) { secret = isList ? try client.list(path) : try client.read(path) } catch {
      throw Denied(path: "/" + path)
    }
    let data = secret?.data ?? [:]
    responses[key] = data
    return data
  }

  struct Authority {
    let id: String
    let certificate: Certificate
    let data: JSONObject
  }

  func issuers() throws(Denied) -> [Authority] {
    var issuers: [Authority] = []
    for id in try names("issuers") {
      let data = try read("issuer/" + id)
      if let certificate = try? Certificate.all(pem: data["certificate"]?.stringValue ?? "").first {
        issuers.append(Authority(id: id, certificate: certificate, data: data))
      }
    }
    return issuers
  }

  func roles() throws(Denied) -> [(name: String, data: JSONObject)] {
    var roles: [(name: String, data: JSONObject)] = []
    for name in try names("roles") { roles.append((name, try read("roles/" + name))) }
    return roles
  }
}
