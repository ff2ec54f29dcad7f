import Cryptography
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JOSE
import JSONText
import Primitives
import Testing

@testable import GCPMethod

private let account = GoogleEmulation.account
private let now = GoogleEmulation.now

@Suite struct GCPMethodTests {
  private let http: ScriptedHTTPClient
  private let mount: MountedFixture<GCPMethod>

  init() throws {
    let google = try GoogleEmulation()
    http = google.http
    mount = google.mount()
    let role: JSONObject = ["type": "iam", "bound_service_accounts": .string(account), "token_policies": "shop"]
    #expect(try mount.call(.update, "role/web", role) == TestResponse(status: 204))
  }

  private func login(
    role: String = "web", _ changes: JSONObject = [:], key signer: AsymmetricKey? = GoogleEmulation.accountKey
  ) throws -> TestResponse {
    var claims: JSONObject = ["sub": .string(account), "aud": .string("vault/" + role), "exp": .int(now + 600)]
    for member in changes.members { claims[member.name] = member.value }
    let token = try SignedToken.sign(claims, header: ["kid": "k"], algorithm: .rs256, key: try #require(signer))
    return try mount.call(.update, "login", ["role": .string(role), "jwt": .string(token)])
  }

  @Test func signedTokenLogsIn() throws {
    let grant = try #require(try login().grant)
    #expect(grant.policies == ["shop"])
    let id = try mount.call(.read, "role/web").text("role_id")
    #expect(grant.aliasName == id)
    #expect(grant.metadata == ["project_id": "shop", "role": "web", "service_account_email": account])
    #expect(try mount.renew(grant).policies == ["shop"])
    try mount.call(.update, "role/web", ["bound_service_accounts": "x@shop.iam.gserviceaccount.com"])
    #expect(throws: EngineError.self) { try mount.renew(grant) }
  }

  @Test func otherClaimsAreRefusedWithoutARequest() throws {
    for changes: JSONObject in [
      ["aud": "vault/other"], ["aud": ["vault/web", "other"]], ["aud": .null], ["exp": .int(now - 600)],
      ["exp": .int(now + 3600)], ["exp": .int(Int64.max)], ["exp": .null, "iat": .int(now)], ["sub": .null],
      ["sub": "123456789"], ["sub": "other@shop.iam.gserviceaccount.com"], ["sub": "../x@a.iam.gserviceaccount.com"],
    ] {
      #expect(try login(changes).status == 400, "\(JSONText(changes).string)")
    }
    #expect(http.requests.isEmpty)
  }

  @Test func otherKeysAreRefused() throws {
    let other = try AsymmetricKey.generate(.rsa(bits: 2048))
    #expect(try login(key: other).error == "the signature of the token is not valid")
    #expect(http.requests.allSatisfy { $0.url.hasSuffix("/service_accounts/v1/jwk/\(account)") })
  }

  @Test func allAccountsOfAProjectCanLogIn() throws {
    let role: JSONObject = ["type": "iam", "bound_service_accounts": "*"]
    #expect(try mount.call(.update, "role/all", role).error.hasPrefix("bound_projects is required"))
    var withProject = role
    withProject["bound_projects"] = "shop"
    #expect(try mount.call(.update, "role/all", withProject).status == 204)
    #expect(try login(role: "all").grant != nil)
    withProject["bound_projects"] = "other"
    try mount.call(.update, "role/all", withProject)
    #expect(try login(role: "all").status == 400)
  }

  @Test func unsupportedSettingsAreRefused() throws {
    for role: JSONObject in [
      [:], ["type": "vm"], ["type": "iam"], ["type": "iam", "bound_service_accounts": "a"],
      ["type": "iam", "bound_service_accounts": "*,b"],
      ["type": "iam", "bound_service_accounts": .string(account), "bound_zones": "a"],
      ["type": "iam", "bound_service_accounts": .string(account), "max_jwt_exp": "2h"],
    ] {
      #expect(try mount.call(.update, "role/x", role).status == 400)
    }
    for configuration: JSONObject in [
      ["iam_alias": "email"], ["gce_alias": "zone"], ["iam_metadata": "zone"], ["gce_metadata": "x"],
      ["custom_endpoint": ["api": "x"]], ["custom_endpoint": ["storage": "https://x.test"]], ["credentials": "{}"],
    ] {
      #expect(try mount.call(.update, "config", configuration).status == 400)
    }
  }

  @Test func idsOfAccountsComeFromGoogle() throws {
    let role: JSONObject = ["type": "iam", "bound_service_accounts": .string(GoogleEmulation.accountID)]
    #expect(try mount.call(.update, "role/id", role).status == 204)
    try mount.call(.update, "config", ["iam_alias": "unique_id", "iam_metadata": "service_account_id"])
    let grant = try #require(try login(role: "id").grant)
    #expect(grant.aliasName == GoogleEmulation.accountID)
    #expect(grant.metadata == ["service_account_id": GoogleEmulation.accountID])
    try mount.call(.update, "role/id", ["bound_service_accounts": "1"])
    #expect(try login(role: "id").status == 400)
  }

  @Test func rolesOfEarlierVersionsOpen() throws {
    let record = #"{"id":"i","accounts":["\#(account)"],"projects":[],"max_jwt_exp":900,"token":{"policies":["shop"]}}"#
    try mount.method.storage.put("role/old", Array(record.utf8))
    try mount.method.storage.put("config", Array(#"{"metadata":["role"],"endpoint":"https://api.test"}"#.utf8))
    #expect(try login(role: "old").grant?.metadata == ["role": "old"])
    let response = try mount.call(.read, "role/old")
    #expect(response["type"] == "iam" && response["allow_gce_inference"] == false)
    #expect(try mount.call(.read, "config")["custom_endpoint"] == ["api": "https://api.test"])
  }

  @Test func aReadHasTheSpellingOfVault() throws {
    let fields: JSONObject = ["custom_endpoint": ["api": "api.test/"], "identity_token_ttl": 7]
    try mount.call(.update, "config", fields)
    for field in fields.members { #expect(try mount.call(.read, "config")[field.name] == field.value) }
    #expect(try login().grant != nil)
    try mount.call(.update, "config", ["iam_alias": "unique_id"])
    try mount.call(.update, "config", ["iam_alias": ""])
    #expect(try mount.call(.read, "config")["iam_alias"] == "role_id")
    try mount.call(.update, "role/web", ["bound_projects": "z,b,b"])
    #expect(try mount.call(.read, "role/web")["bound_projects"] == ["b", "z"])
  }

  @Test(arguments: ["labels", "service-accounts"]) func anEditWithoutAChangeIsRefused(list: String) throws {
    #expect(
      try mount.call(.update, "role/web/" + list, [:]).error == "must provide at least one value to add or remove")
  }

  @Test func credentialsThatNameFilesAreRefused() throws {
    let file =
      #"{"type":"external_account","audience":"a","token_url":"https://x.test","credential_source":{"file":"/f"}}"#
    #expect(try mount.call(.update, "config", ["credentials": .string(file)]).status == 400)
    let placeholder = #"{"client_email":"a@b","private_key":"x"}"#
    #expect(try mount.call(.update, "config", ["credentials": .string(placeholder)]).error.contains("private_key"))
  }

  @Test func accountsAreAddedAndRemoved() throws {
    let other = "x@shop.iam.gserviceaccount.com"
    #expect(try mount.call(.update, "role/WEB/service-accounts", ["add": .string(other)]).status == 204)
    #expect(try mount.call(.read, "role/web")["bound_service_accounts"] == [.string(account), .string(other)])
    #expect(try mount.call(.update, "role/web/service-accounts", ["remove": .string(account)]).status == 204)
    #expect(try login().status == 400)
    #expect(try mount.call(.update, "role/web/service-accounts", ["remove": .string(other)]).status == 400)
    #expect(try mount.call(.update, "role/web/labels", ["add": "a:b"]).status == 400)
    #expect(try mount.call(.update, "role/missing/labels", ["add": "a:b"]).status == 404)
  }

  @Test(arguments: [
    ("a@p.iam.gserviceaccount.com", "p"), ("a@p.example.com.iam.gserviceaccount.com", "example.com:p"),
    ("p@appspot.gserviceaccount.com", "p"), ("1-compute@developer.gserviceaccount.com", nil),
  ])
  func accountsNameTheirProject(email: String, project: String?) throws {
    #expect(try #require(ServiceAccountName(email)).project == project)
  }

  @Test(arguments: [
    "a@b.com", "a@b@p.iam.gserviceaccount.com", "a/b@p.iam.gserviceaccount.com", "@x.gserviceaccount.com", "",
  ])
  func otherNamesAreNoAccounts(email: String) { #expect(ServiceAccountName(email) == nil) }
}
