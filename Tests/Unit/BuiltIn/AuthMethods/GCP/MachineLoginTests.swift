import Cryptography
import EngineAPI
import EngineFixture
import JSONText
import Primitives
import StringFixture
import Testing

@testable import GCPMethod

/// Logins with the identity token that Google gives to a machine of Compute Engine.
@Suite struct MachineLoginTests {
  private let google: GoogleEmulation
  private let mount: MountedFixture<GCPMethod>

  init() throws {
    google = try GoogleEmulation()
    mount = google.mount()
    try write(["bound_projects": "shop", "token_policies": "shop"])
  }

  private func write(_ fields: JSONObject, role: String = "vm") throws {
    var fields = fields
    fields["type"] = "gce"
    #expect(try mount.call(.update, "role/" + role, fields) == TestResponse(status: 204))
  }

  private func login(
    role: String = "vm", _ changes: JSONObject = [:], machine: JSONObject = [:],
    key: AsymmetricKey? = GoogleEmulation.googleKey
  ) throws -> TestResponse {
    let token = try GoogleEmulation.machineToken(role: role, changes, machine: machine, key: key)
    return try mount.call(.update, "login", ["role": .string(role), "jwt": .string(token)])
  }

  @Test func machineLogsIn() throws {
    let grant = try #require(try login().grant)
    #expect(grant.policies == ["shop"])
    #expect(grant.displayName == "vm-1")
    #expect(try grant.aliasName == mount.call(.read, "role/vm").text("role_id"))
    #expect(
      grant.metadata == [
        "instance_creation_timestamp": "1600000000", "instance_id": "8087716956832600000", "instance_name": "vm-1",
        "project_id": "shop", "project_number": "739419", "role": "vm",
        "service_account_email": GoogleEmulation.account, "service_account_id": GoogleEmulation.accountID,
        "zone": "europe-west3-a",
      ])
    #expect(google.http.requests.map(\.url) == ["https://api.test/oauth2/v3/certs"])
    #expect(try mount.renew(grant).policies == ["shop"])
    #expect(google.http.requests.count == 1)
    try mount.call(.update, "role/vm", ["bound_projects": "other"])
    #expect(throws: EngineError.self) { try mount.renew(grant) }
  }

  @Test func aliasAndMetadataAreChosen() throws {
    try mount.call(.update, "config", ["gce_alias": "instance_id", "gce_metadata": "zone,role"])
    let grant = try #require(try login().grant)
    #expect(grant.aliasName == "gce-8087716956832600000")
    #expect(grant.metadata == ["role": "vm", "zone": "europe-west3-a"])
    #expect(grant.aliasMetadata == grant.metadata)
  }

  // MARK: Classes of weaknesses

  @Test func wrongAudienceIsRefused() throws {
    for audience: JSONValue in [
      "http://vault/other", "http://vault/vm/", "http://evilvault/vm", "vm", ["http://vault/vm", "http://vault/other"],
      .null, [],
    ] {
      #expect(try login(["aud": audience]).error.contains("audience"), "\(audience)")
    }
    #expect(google.http.requests.isEmpty)
    #expect(try login(["aud": "vault/vm"]).grant != nil)
  }

  @Test func expiredTokenIsRefused() throws {
    let now = GoogleEmulation.now
    #expect(try login(["iat": .int(now - 7200), "exp": .int(now - 3600)]).error.contains("expired"))
    for end: JSONValue in [.null, .int(now + 7200), .int(Int64.max)] { #expect(try login(["exp": end]).status == 400) }
    #expect(google.http.requests.isEmpty)
  }

  @Test func wrongSignerIsRefused() throws {
    let invalid = "the signature of the token is not valid"
    #expect(try login(key: try .generate(.rsa(bits: 2048))).error == invalid)
    // A service account that signs the claims of a machine is not a machine.
    #expect(try login(key: GoogleEmulation.accountKey).error == invalid)
    for issuer: JSONValue in ["https://accounts.evil.test", .string(GoogleEmulation.account), .null] {
      #expect(try login(["iss": issuer]).status == 400)
    }
  }

  @Test func foreignProjectIsRefused() throws {
    #expect(try login(machine: ["project_id": "other"]).error.contains("not in bound_projects"))
    // Zones and labels exist in every project.
    for fields: JSONObject in [
      [:], ["bound_zones": "europe-west3-a"], ["bound_labels": "env:prod"], ["bound_service_accounts": "*"],
    ] {
      var role = fields
      role["type"] = "gce"
      #expect(try mount.call(.update, "role/any", role).error.hasPrefix("bound_projects"))
    }
  }

  @Test func namesDifferByTheirBytes() throws {
    try withByteComparison {
      let (composed, decomposed) = ("caf\u{E9}", "cafe\u{301}")
      try write(["bound_projects": .string(composed)], role: "unicode")
      #expect(try login(role: "unicode", machine: ["project_id": .string(decomposed)]).status == 400)
      #expect(try login(role: "unicode", machine: ["project_id": .string(composed)]).grant != nil)
      try write(["bound_projects": "shop", "bound_labels": .string(decomposed + ":1")], role: "unicode")
      #expect(try login(role: "unicode").error.contains("lacks the label"))
      try write(["bound_projects": "shop", "bound_labels": .string(composed + ":1")], role: "unicode")
      #expect(try login(role: "unicode").grant != nil)
    }
  }

  @Test func tokenWithoutMachineIsRefused() throws {
    #expect(try login(["google": .null]).error.contains("format=full"))
    #expect(try login(machine: ["instance_id": .null]).status == 400)
    #expect(try login(["sub": "web"]).status == 400)
  }

  // MARK: Restrictions

  @Test(
    arguments: [
      (["bound_zones": "europe-west3-a,b"], true), (["bound_zones": "europe-west3-b"], false),
      (["bound_regions": "europe-west3"], true), (["bound_regions": "europe-west"], false),
      (["bound_service_accounts": .string(GoogleEmulation.account)], true),
      (["bound_service_accounts": .string(GoogleEmulation.accountID)], true),
      (["bound_service_accounts": "x@shop.iam.gserviceaccount.com"], false), (["bound_service_accounts": "*"], true),
    ] as [(JSONObject, Bool)])
  func tokensSayTheRest(restriction: JSONObject, isAdmitted: Bool) throws {
    var fields = restriction
    fields["bound_projects"] = "shop"
    try write(fields, role: "bound")
    #expect((try login(role: "bound").grant != nil) == isAdmitted)
    #expect(google.http.requests.count == 1)
  }

  @Test(
    arguments: [
      (["bound_labels": "env:prod"], true), (["bound_labels": "env:prod,tier:web"], false),
      (["bound_labels": ["env": "test"]], false),
      (["bound_instance_groups": "other,web", "bound_zones": "europe-west3-a"], true),
      (["bound_instance_groups": "empty", "bound_zones": "europe-west3-a"], false),
      (["bound_instance_groups": "everywhere", "bound_zones": "europe-west3-a"], false),
      (["bound_instance_groups": "everywhere", "bound_regions": "europe-west3"], true),
    ] as [(JSONObject, Bool)])
  func computeEngineKnowsLabelsAndGroups(restriction: JSONObject, isAdmitted: Bool) throws {
    var fields = restriction
    fields["bound_projects"] = "shop"
    try write(fields, role: "bound")
    #expect((try login(role: "bound").grant != nil) == isAdmitted)
  }

  @Test func deletedMachineIsRefused() throws {
    try write(["bound_projects": "shop", "bound_labels": "env:prod"])
    let grant = try #require(try login().grant)
    #expect(try mount.renew(grant).policies == grant.policies)
    google.machine.withLock { $0["status"] = "TERMINATED" }
    #expect(try login().error == "the machine is not running")
    #expect(throws: EngineError.self) { try mount.renew(grant) }
    // Another one with its name.
    google.machine.withLock { machine in
      machine["status"] = "RUNNING"
      machine["id"] = "1"
    }
    #expect(try login().error == "the machine does not exist any more")
  }

  @Test func ownAccountIsOnlyForGoogle() throws {
    try write(["bound_projects": "shop", "bound_labels": "env:prod"])
    for url in ["https://evil.test", "https://x.googleapis.com.evil.test", "http://compute.googleapis.com"] {
      try mount.call(.update, "config", ["custom_endpoint": ["compute": .string(url)]])
      #expect(try login().error.hasPrefix("write credentials"))
    }
    #expect(google.http.requests.allSatisfy { $0.url.hasPrefix("https://api.test/") })
  }

  @Test func entityJoinsTheGroupsOfItsProject() throws {
    try write(["bound_projects": "shop", "add_group_aliases": true])
    #expect(try login().grant?.groupAliases == ["project-shop", "organization-7"])
  }

  @Test func fieldsOfTheOtherTypeAreRefused() throws {
    for field in ["max_jwt_exp", "allow_gce_inference"] {
      #expect(try mount.call(.update, "role/vm", [field: "1"]).error.hasSuffix("type gce: " + field))
    }
    #expect(try mount.call(.update, "role/vm", ["type": "iam"]).error.contains("cannot be changed"))
    #expect(try mount.call(.update, "role/vm", ["bound_instance_groups": "a"]).error.hasPrefix("region or zone"))
    #expect(try mount.call(.update, "role/vm", ["bound_labels": "a"]).status == 400)
  }

  @Test func labelsAreAddedAndRemoved() throws {
    #expect(try mount.call(.update, "role/vm/labels", ["add": "env:test,a:b"]).status == 204)
    #expect(try mount.call(.update, "role/vm/labels", ["add": ["env:prod"], "remove": "a,c"]).status == 204)
    #expect(try mount.call(.read, "role/vm")["bound_labels"] == ["env": "prod"])
  }

  // MARK: Roles for service accounts

  @Test func machineLogsInWithItsAccount() throws {
    let role: JSONObject = ["type": "iam", "bound_service_accounts": .string(GoogleEmulation.account)]
    #expect(try mount.call(.update, "role/web", role) == TestResponse(status: 204))
    let grant = try #require(try login(role: "web").grant)
    #expect(grant.displayName == GoogleEmulation.account)
    #expect(grant.metadata["service_account_email"] == GoogleEmulation.account)
    // An address that Google has not verified does not count.
    #expect(try login(role: "web", ["email_verified": false]).status == 400)
    try mount.call(.update, "role/web", ["allow_gce_inference": false])
    #expect(try login(role: "web").error.contains("does not allow GCE inference"))
    #expect(throws: EngineError.self) { try mount.renew(grant) }
  }
}
