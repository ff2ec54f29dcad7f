import Cryptography
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JOSE
import JSONText
import Primitives
import Testing

@testable import AzureMethod

private let tenant = "11111111-2222-3333-4444-555555555555"
private let key = try? AsymmetricKey.generate(.rsa(bits: 2048))
private let now: Int64 = 1_700_000_000
private let machine = "/subscriptions/S1/resourcegroups/Shop/providers/Microsoft.Compute/virtualMachines/web"

@Suite struct AzureMethodTests {
  private let http: ScriptedHTTPClient
  /// So many requests for the keys fail.
  private let outages = Locked(0)
  private let mount: MountedFixture<AzureMethod>

  init() throws {
    let set: JSONObject = ["keys": [.object(try JSONWebKey.publicKey(try #require(key), id: "k", algorithm: .rs256))]]
    let text = JSONText(set).string
    http = ScriptedHTTPClient { [outages] (request: OutboundRequest) throws(HTTPClientError) in
      let isAway = outages.withLock { count in
        defer { count = max(0, count - 1) }
        return count > 0
      }
      if isAway { return .json("{}", status: 503) }
      return request.url == "https://login.test/\(tenant)/keys" ? .json(text) : .json("{}", status: 404)
    }
    mount = MountedFixture("auth/azure/", http: http) { context in
      AzureMethod(context: context) { environment, tenant in
        guard environment.isEmpty else { return nil }
        return AzureLogins.Authority(keys: "https://login.test/\(tenant)/keys", issuer: "https://sts.test/\(tenant)/")
      }
    }
    let configuration: JSONObject = ["tenant_id": .string(tenant), "resource": "https://vault.test"]
    #expect(try mount.call(.update, "config", configuration) == TestResponse(status: 204))
    #expect(
      try mount.call(.update, "role/web", ["bound_service_principal_ids": "p1,p2", "token_policies": "shop"])
        == TestResponse(status: 204))
  }

  private func login(
    role: String = "web", _ changes: JSONObject = [:], key signer: AsymmetricKey? = key
  ) throws -> TestResponse {
    var claims: JSONObject = [
      "iss": .string("https://sts.test/\(tenant)/"), "aud": "https://vault.test", "exp": .int(now + 600),
      "nbf": .int(now), "oid": "p1", "sub": "p1", "xms_mirid": .string(machine),
    ]
    for member in changes.members { claims[member.name] = member.value }
    let token = try SignedToken.sign(claims, header: ["kid": "k"], algorithm: .rs256, key: try #require(signer))
    return try mount.call(.update, "login", ["role": .string(role), "jwt": .string(token), "vm_name": "ignored"])
  }

  @Test func managedIdentityLogsIn() throws {
    let grant = try #require(try login().grant)
    #expect(grant.policies == ["shop"] && grant.aliasName == "p1")
    #expect(grant.metadata == ["role": "web", "subscription_id": "s1", "resource_group_name": "shop"])
    #expect(try mount.renew(grant).policies == ["shop"])
    try mount.call(.update, "role/web", ["bound_service_principal_ids": "p2"])
    #expect(throws: EngineError.self) { try mount.renew(grant) }
  }

  @Test func aLoginSurvivesAPassingFailureOfAzure() throws {
    outages.withLock { $0 = 1 }
    #expect(try login().grant != nil)
  }

  @Test func keysThatCannotBeFetchedFailTheProbe() throws {
    outages.withLock { $0 = 100 }
    let start = Timestamp(seconds: now)
    #expect(try ![.works, .unused, .unknown].contains(mount.method.probe("config", now: start)))
    outages.withLock { $0 = 0 }
    #expect(try mount.method.probe("config", now: start + .seconds(30)) == .works)
  }

  @Test func otherTokensAreRefusedWithoutARequest() throws {
    for changes: JSONObject in [
      ["iss": "https://sts.test/other/"], ["iss": .null], ["aud": "https://other.test"],
      ["aud": ["https://vault.test", "https://other.test"]], ["aud": .null], ["exp": .int(now - 600)], ["exp": .null],
      ["nbf": .int(now + 600)],
    ] {
      #expect(try login(changes).status == 400, "\(JSONText(changes).string)")
    }
    #expect(http.requests.isEmpty)
  }

  @Test func signatureAndPrincipalMustBeRight() throws {
    let other = try AsymmetricKey.generate(.rsa(bits: 2048))
    #expect(try login(key: other).error == "the signature of the token is not valid")
    #expect(try login(["oid": "p3"]).status == 403)
    #expect(try login(["oid": .null]).status == 400)
  }

  @Test(arguments: [
    ("bound_subscription_ids", "S1", "S2"), ("bound_resource_groups", "shop", "shop2"),
    ("bound_scale_sets", "pool", "web"), ("bound_group_ids", "g1", "g2"),
  ])
  func machineMustFulfilAllBounds(field: String, right: String, wrong: String) throws {
    // An identity that several machines share.
    let pool = "/subscriptions/s1/resourceGroups/shop/providers/Microsoft.Compute/virtualMachineScaleSets/pool"
    let shared = "/subscriptions/s2/resourceGroups/shop2/providers/Microsoft.ManagedIdentity/userAssignedIdentities/i"
    let claims: JSONObject = [
      "xms_az_rid": .string(pool), "xms_mirid": .string(shared), "groups": ["g0", "g1"],
    ]
    for (value, isAdmitted) in [(right, true), (wrong, false)] {
      try mount.call(.update, "role/bound", ["bound_service_principal_ids": "*", field: .string(value)])
      #expect((try login(role: "bound", claims).grant != nil) == isAdmitted)
      // The identity itself is not a machine.
      let identityOnly: JSONObject = ["xms_az_rid": .null, "xms_mirid": .string(shared)]
      #expect(try login(role: "bound", identityOnly).status == 403)
    }
  }

  @Test func unsafeSettingsAreRefused() throws {
    for fields: JSONObject in [
      ["tenant_id": "common"], ["tenant_id": "../x"], ["tenant_id": ""], ["resource": ""], ["environment": "moon"],
    ] {
      #expect(try mount.call(.update, "config", fields).status == 400)
    }
    #expect(try mount.call(.update, "role/x", [:]).status == 400)
    #expect(
      try mount.call(.update, "role/x", ["bound_service_principal_ids": "*", "bound_locations": "eu"]).status == 400)
  }
}
