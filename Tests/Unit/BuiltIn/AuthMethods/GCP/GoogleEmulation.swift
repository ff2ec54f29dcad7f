import CloudCredentials
import Cryptography
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JOSE
import JSONText
import Primitives
import Testing

@testable import GCPMethod

/// Google Cloud as the auth method sees it: public keys, access tokens, machines, accounts and projects.
struct GoogleEmulation {
  static let account = "web@shop.iam.gserviceaccount.com"
  static let accountID = "107517467455664443765"
  static let now: Int64 = 1_700_000_000
  /// Creating keys takes long, so all tests share these.
  static let accountKey = try? AsymmetricKey.generate(.rsa(bits: 2048))
  static let googleKey = try? AsymmetricKey.generate(.rsa(bits: 2048))

  let http: ScriptedHTTPClient
  /// The machine, as Compute Engine describes it.
  let machine: Locked<JSONObject>

  init() throws {
    let sets: StringMap<String> = [
      "https://api.test/service_accounts/v1/jwk/" + Self.account: try Self.keySet(Self.accountKey),
      "https://api.test/oauth2/v3/certs": try Self.keySet(Self.googleKey),
    ]
    let machine = Locked(Self.runningMachine)
    self.machine = machine
    http = ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
      if let set = sets[request.url] { return .json(set) }
      if request.url == "https://machine.test/computeMetadata/v1/instance/service-accounts/default/token" {
        return .json(#"{"access_token":"own","expires_in":3600}"#)
      }
      guard request.headers.contains(where: { $0.name == "Authorization" && $0.value == "Bearer own" }) else {
        return .json(#"{"error":{"message":"no token"}}"#, status: 401)
      }
      return Self.respond(request, machine.withLock { $0 })
    }
  }

  private static func keySet(_ key: AsymmetricKey?) throws -> String {
    let published = try JSONWebKey.publicKey(try #require(key), id: "k", algorithm: .rs256)
    return JSONText(["keys": [.object(published)]] as JSONObject).string
  }

  private static let link = "https://www.googleapis.com/compute/v1/projects/shop/zones/europe-west3-a/instances/vm-1"
  private static var runningMachine: JSONObject {
    [
      "id": "8087716956832600000", "status": "RUNNING", "selfLink": .string(link),
      "labels": ["env": "prod", "caf\u{E9}": "1"],
    ]
  }

  private static func respond(_ request: OutboundRequest, _ machine: JSONObject) -> OutboundResponse {
    let projects = "https://compute.test/compute/v1/projects/shop/"
    let path = request.url.split(separator: "?").first.map(String.init) ?? ""
    switch path {
    case projects + "zones/europe-west3-a/instances/vm-1": return .json(JSONText(machine).string)
    case projects + "zones/europe-west3-a/instanceGroups/web/listInstances",
      projects + "regions/europe-west3/instanceGroups/everywhere/listInstances":
      let other = link.replacing("vm-1", with: "vm-10")
      let members: [JSONValue] = [["instance": .string(other)], ["instance": .string(link)]]
      return .json(JSONText(["items": .array(members)] as JSONObject).string)
    case projects + "zones/europe-west3-a/instanceGroups/empty/listInstances": return .json("{}")
    case "https://iam.test/v1/projects/-/serviceAccounts/" + account:
      return .json(#"{"uniqueId":"\#(accountID)","email":"\#(account)","projectId":"shop"}"#)
    case "https://crm.test/v1/projects/shop:getAncestry":
      return .json(
        #"{"ancestor":[{"resourceId":{"type":"project","id":"shop"}},"#
          + #"{"resourceId":{"type":"organization","id":"7"}}]}"#)
    default: return .json(#"{"error":{"message":"not found"}}"#, status: 404)
    }
  }

  func mount() -> MountedFixture<GCPMethod> {
    let cloud = GoogleCloud(
      endpoint: { "https://\($0.rawValue).test" },
      tokens: { accountKey, scope, http throws(AccessTokenError) in
        try accountKey.isEmpty
          ? .google(metadata: "https://machine.test", http: http, clock: WallClock { Timestamp(seconds: Self.now) })
          : .google(accountKey: accountKey, scope: scope, http: http, clock: .system)
      })
    return MountedFixture("auth/gcp/", http: http) { GCPMethod(context: $0, cloud: cloud) }
  }

  /// The identity token of the machine.
  /// - Parameters:
  ///   - changes: claims that differ; null removes a claim.
  ///   - machineChanges: the same for the description of the machine.
  static func machineToken(
    role: String = "vm", _ changes: JSONObject = [:], machine machineChanges: JSONObject = [:],
    key: AsymmetricKey? = googleKey
  ) throws -> String {
    var machine: JSONObject = [
      "instance_id": "8087716956832600000", "instance_name": "vm-1", "project_id": "shop", "project_number": 739_419,
      "zone": "europe-west3-a", "instance_creation_timestamp": 1_600_000_000,
    ]
    for member in machineChanges.members { machine[member.name] = member.value }
    var claims: JSONObject = [
      "iss": "https://accounts.google.com", "aud": .string("http://vault/" + role), "sub": .string(accountID),
      "azp": .string(accountID), "email": .string(account), "email_verified": true, "iat": .int(now),
      "exp": .int(now + 3600), "google": ["compute_engine": .object(machine)],
    ]
    for member in changes.members { claims[member.name] = member.value }
    return try SignedToken.sign(claims, header: ["kid": "k"], algorithm: .rs256, key: try #require(key))
  }
}
