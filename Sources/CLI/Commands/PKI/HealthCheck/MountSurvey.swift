internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives
internal import X509

/// Reads what the health checks need from the server, each path once.
final class MountSurvey {
  /// Why a path could not be read.
  struct Denied: Error {
    let path: String
    var status: HealthFinding.Status = .insufficientPermissions
    var reason = "The token may not read this path."
  }

  let mount: String
  let now: Timestamp
  private let client: APIClient
  private var responses: StringMap<JSONObject> = [:]
  private var stored: [StoredCertificate]?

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

  /// All stored certificates. A request brings a thousand.
  func certificates() throws(Denied) -> [StoredCertificate] {
    if let stored { return stored }
    let path = mount + "/certs/detailed"
    var all: [StoredCertificate] = []
    var after = ""
    repeat {
      let page: JSONObject?
      do throws(APIError) { page = try client.read(path, query: [("list", "true"), ("after", after)])?.data } catch {
        throw Self.denied(path, error)
      }
      if page == nil, try names("certs").isEmpty { break }
      let rows = page?["key_info"]?.objectValue?.members ?? []
      let certificates = rows.compactMap { StoredCertificate($0.name, $0.value) }
      guard let next = page?["next"]?.stringValue, next.isEmpty || next != after, certificates.count == rows.count
      else {
        throw Denied(path: "/" + path, status: .invalidVersion, reason: "The server does not have this list.")
      }
      all += certificates
      after = next
    } while !after.isEmpty
    stored = all
    return all
  }

  private static func denied(_ path: String, _ error: APIError) -> Denied {
    var denied = Denied(path: "/" + path)
    if error.status != 403 { denied.reason = PlainText.oneLine("This path cannot be read: \(error.summary)") }
    return denied
  }

  private func get(_ path: String, isList: Bool) throws(Denied) -> JSONObject {
    let key = (isList ? "LIST " : "GET ") + path
    if let known = responses[key] { return known }
    let secret: Secret?
    do throws(APIError) { secret = isList ? try client.list(path) : try client.read(path) } catch {
      throw Self.denied(path, error)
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
