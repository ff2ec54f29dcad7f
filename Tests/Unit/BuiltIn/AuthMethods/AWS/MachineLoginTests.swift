import Cryptography
import EngineAPI
import EngineFixture
import JSONText
import Primitives
import StringFixture
import Testing
import X509

@testable import AWSMethod

private let account = MachineEmulation.account

/// Logins of machines with their identity document.
@Suite struct MachineLoginTests {
  private let aws: MachineEmulation
  private var mount: MountedFixture<AWSMethod> { aws.mount }

  init() throws {
    aws = try MachineEmulation()
    try aws.write(["bound_account_id": .string(account), "token_policies": "shop,dev"])
  }

  @Test func publishedCertificatesAreComplete() {
    #expect(PublishedCertificates.all.count == 53)
    #expect(PublishedCertificates.all.allSatisfy { $0.notAfter > Timestamp(rfc3339: "2029-01-01T00:00:00Z")! })
  }

  @Test func machineLogsIn() throws {
    let grant = try #require(try aws.login().grant)
    #expect(grant.policies == ["shop", "dev"])
    #expect(grant.displayName == "i-1")
    #expect(try grant.aliasName == mount.call(.read, "role/web").text("role_id"))
    #expect(grant.aliasMetadata == ["account_id": account, "auth_type": "ec2"])
    #expect(grant.metadata["role"] == "web" && grant.metadata["nonce"]?.isEmpty == false)
    #expect(try mount.renew(grant).policies == ["shop", "dev"])
    // Without a name, the role is that of the image.
    try aws.write(["bound_region": .string(MachineEmulation.region)], role: "ami-1")
    #expect(try aws.login(role: "", nonce: grant.metadata["nonce"]).grant != nil)
  }

  @Test func signedMessageLogsIn() throws {
    try aws.certificates.write("document", MachineEmulation.document())
    try aws.certificates.run(
      "openssl smime -sign -binary -nodetach -stream -signer aws.pem -inkey aws.key -in document -outform DER | "
        + "base64 > m")
    var fields: JSONObject = ["role": "web", "pkcs7": .string(try aws.certificates.text("m"))]
    #expect(try mount.call(.update, "login", fields).grant != nil)
    fields["identity"] = "e30="
    #expect(try mount.call(.update, "login", fields).error.hasPrefix("supply either"))
    fields = ["role": "web", "pkcs7": "AAAA"]
    #expect(try mount.call(.update, "login", fields).error.hasPrefix("failed to parse"))
    fields["iam_request_url"] = "x"
    #expect(try mount.call(.update, "login", fields).error.hasPrefix("supplied auth values for both"))
  }

  @Test func aliasAndMetadataAreChosen() throws {
    try mount.call(.update, "config/identity", ["ec2_alias": "instance_id", "ec2_metadata": "region,ami_id"])
    let grant = try #require(try aws.login().grant)
    #expect(grant.aliasName == "i-1")
    #expect(grant.aliasMetadata == ["ami_id": "ami-1", "region": MachineEmulation.region])
    #expect(try mount.call(.update, "config/identity", ["ec2_alias": "x"]).status == 400)
  }

  // MARK: Classes of weaknesses

  @Test func replayedDocumentIsRefused() throws {
    let nonce = try #require(try aws.login().grant?.metadata["nonce"])
    // Other programs of the machine can read the document, too.
    #expect(try aws.login().error == "client nonce mismatch")
    #expect(try aws.login(nonce: "guess").error == "client nonce mismatch")
    #expect(try aws.login(nonce: nonce).grant != nil)
    #expect(try aws.login(MachineEmulation.document(started: 2), nonce: nonce).grant != nil)
    #expect(try aws.login(nonce: nonce).error.contains("older than the one used for previous login"))
  }

  @Test func documentOfAStoppedMachineIsRefused() throws {
    let grant = try #require(try aws.login(nonce: "n").grant)
    aws.start("i-1", ["state": "terminated"])
    #expect(try aws.login(nonce: "n").error.contains("not in 'running' state"))
    #expect(throws: EngineError.self) { try mount.renew(grant) }
    #expect(try aws.login(MachineEmulation.document("i-2")).error.contains("InvalidInstanceID.NotFound"))
  }

  @Test func foreignAccountIsRefused() throws {
    let foreign = MachineEmulation.document(changing: ["accountId": "999999999999"])
    #expect(try aws.login(foreign).error.contains("does not belong to the account"))
    aws.start("i-1", ["ownerId": "999999999999"])
    #expect(try aws.login().error.contains("does not belong to the account"))
    #expect(try aws.login(foreign).error.contains("does not belong to role"))
  }

  @Test func wrongSignerIsRefused() throws {
    let message = "failed to verify the instance identity document"
    #expect(try aws.login(key: try .generate(.rsa(bits: 2048))).error.hasPrefix(message))
    #expect(aws.http.requests.isEmpty)
    // A certificate counts only for its kind.
    try mount.call(.delete, "config/certificate/identity")
    #expect(try aws.login().error.hasPrefix(message))
  }

  @Test func namesDifferByTheirBytes() throws {
    try withByteComparison {
      let (composed, decomposed) = ("caf\u{E9}", "cafe\u{301}")
      aws.start("i-1", ["imageId": .string(composed)])
      try aws.write(["bound_ami_id": .string(decomposed)], role: "unicode")
      #expect(try aws.login(role: "unicode").error.contains("bound_ami_id"))
      try aws.write(["bound_ami_id": .string(composed)], role: "unicode")
      #expect(try aws.login(role: "unicode", nonce: composed).grant != nil)
      #expect(try aws.login(role: "unicode", nonce: decomposed).error == "client nonce mismatch")
    }
  }

  @Test func incompleteDocumentsAreRefused() throws {
    for changes: JSONObject in [
      ["instanceId": .null], ["instanceId": "../i-1"], ["region": "evil.test/"], ["accountId": ""],
      ["pendingTime": "now"],
    ] {
      #expect(try aws.login(MachineEmulation.document(changing: changes)).error.hasSuffix("is incomplete"))
    }
    #expect(aws.http.requests.isEmpty)
  }

  // MARK: Restrictions

  @Test(
    arguments: [
      (["bound_ami_id": "ami-2,ami-1"], true), (["bound_ami_id": "ami-2"], false),
      (["bound_ec2_instance_id": "i-1"], true), (["bound_ec2_instance_id": "i-2"], false),
      (["bound_region": "eu-central-1"], true), (["bound_region": "us-east-1"], false),
      (["bound_vpc_id": "vpc-1"], true), (["bound_vpc_id": "vpc-9"], false),
      (["bound_subnet_id": "subnet-1"], true), (["bound_subnet_id": "subnet-9"], false),
      (["bound_iam_instance_profile_arn": "arn:aws:iam::123456789012:instance-profile/team/*"], true),
      (["bound_iam_instance_profile_arn": "arn:aws:iam::123456789012:instance-profile/team/"], false),
      (["bound_iam_role_arn": "arn:aws:iam::123456789012:role/web"], true),
      (["bound_iam_role_arn": "arn:aws:iam::123456789012:role/w"], false),
      (["bound_account_id": "999999999999"], false),
    ] as [(JSONObject, Bool)])
  func machineFulfilsTheRole(restriction: JSONObject, isAdmitted: Bool) throws {
    try aws.write(restriction, role: "bound")
    #expect((try aws.login(role: "bound").grant != nil) == isAdmitted)
    #expect((try mount.call(.read, "identity-accesslist/i-1").status == 200) == isAdmitted)
  }

  @Test func machinesOfOtherAccountsAreSeenByARole() throws {
    try aws.write(["bound_account_id": "999999999999"])
    aws.start("i-1", ["ownerId": "999999999999"])
    let role: JSONObject = ["sts_role": "arn:aws:iam::999999999999:role/look", "external_id": "x"]
    #expect(try mount.call(.update, "config/sts/999999999999", role) == TestResponse(status: 204))
    #expect(try mount.call(.read, "config/sts/999999999999").data == .object(role))
    #expect(try aws.login(MachineEmulation.document(changing: ["accountId": "999999999999"])).grant != nil)
    #expect(aws.http.requests.last?.headers.contains { $0.value == "assumed" } == true)
  }

  // MARK: Reauthentication

  @Test func emptyNonceAllowsOneLogin() throws {
    #expect(try aws.login(nonce: "").grant?.metadata["nonce"] == nil)
    for nonce in ["", "n", nil] { #expect(try aws.login(nonce: nonce).error == "reauthentication is disabled") }
    #expect(try mount.call(.read, "identity-accesslist/i-1")["disallow_reauthentication"] == true)
    #expect(try mount.call(.delete, "identity-accesslist/i-1").status == 204)
    #expect(try aws.login(nonce: "n").grant != nil)
  }

  @Test func roleAllowsOneLogin() throws {
    try mount.call(.update, "role/web", ["disallow_reauthentication": true])
    let grant = try #require(try aws.login(nonce: "n").grant)
    // Later changes of the role do not open a closed entry.
    try mount.call(.update, "role/web", ["disallow_reauthentication": false])
    #expect(try aws.login(nonce: "n").error == "reauthentication is disabled")
    #expect(try mount.renew(grant).displayName == "i-1")
    try mount.call(.delete, "identity-accesslist/i-1")
    #expect(throws: EngineError.self) { try mount.renew(grant) }
  }

  @Test func migratedMachineGetsANewNonce() throws {
    try mount.call(.update, "role/web", ["allow_instance_migration": true])
    #expect(try aws.login(nonce: "old").grant != nil)
    #expect(try aws.login(nonce: "new").error.hasSuffix("meta-data incorrect"))
    let moved = MachineEmulation.document(started: 1)
    #expect(try aws.login(moved, nonce: "new").grant != nil)
    #expect(try aws.login(moved, nonce: "new").grant != nil)
    #expect(try aws.login(moved, nonce: "old").status == 400)
  }

  @Test func expiredEntriesAreDeleted() throws {
    _ = try aws.login(nonce: "n")
    #expect(try mount.call(.list, "identity-accesslist/")["keys"] == ["i-1"])
    func work() throws -> Timestamp? { try mount.method.work(now: mount.now.withLock { $0 }) }
    mount.step(.hours(768 + 71))
    #expect(try work() != nil)
    #expect(try mount.call(.read, "identity-accesslist/i-1").status == 200)
    mount.step(.hours(2))
    #expect(try mount.call(.update, "config/tidy/identity-accesslist", ["disable_periodic_tidy": true]).status == 204)
    #expect(try work() != nil)
    #expect(try mount.call(.update, "tidy/identity-accesslist").status == 204)
    #expect(try mount.call(.read, "identity-accesslist/i-1").status == 404)
    #expect(try work() == nil)
  }

  // MARK: Role tags

  private func tag(_ fields: JSONObject = [:]) throws -> String {
    try mount.call(.update, "role/web", ["role_tag": "vault"])
    let response = try mount.call(.update, "role/web/tag", fields)
    #expect(response.text("tag_key") == "vault")
    return response.text("tag_value")
  }

  private func login(tag: String) throws -> TestResponse {
    aws.start("i-1", ["tags": ["vault": .string(tag)]])
    try mount.call(.delete, "identity-accesslist/i-1")
    return try aws.login(nonce: "n")
  }

  @Test func tagRestrictsTheToken() throws {
    let value = try tag(["policies": "dev", "max_ttl": "1h", "instance_id": "i-1"])
    let grant = try #require(try login(tag: value).grant)
    #expect(grant.policies == ["dev"] && grant.maxTTL == .hours(1))
    #expect(try mount.renew(grant).maxTTL == .hours(1))
    #expect(try login(tag: try tag()).grant?.policies == ["shop", "dev"])
    #expect(try login(tag: try tag(["policies": ""])).grant?.policies == ["default"])
    #expect(try login(tag: try tag(["disallow_reauthentication": true])).grant != nil)
    #expect(try aws.login(nonce: "n").error == "reauthentication is disabled")
  }

  @Test func otherTagsAreRefused() throws {
    let value = try tag(["policies": "dev"])
    for wrong in [value.replacing("p=dev", with: "p=shop"), "", "v1:a:r=web", value + "x"] {
      #expect(try login(tag: wrong).status == 400)
    }
    #expect(try login(tag: try tag(["instance_id": "i-2"])).error.contains("unauthorized instance"))
    #expect(try login(tag: try tag(["policies": "root"])).error.contains("must be subset"))
    try aws.write(["bound_account_id": .string(account), "role_tag": "vault"], role: "other")
    #expect(try login(tag: mount.call(.update, "role/other/tag").text("tag_value")).status == 400)
    #expect(try mount.call(.update, "role/web/tag", ["policies": "a:b"]).status == 400)
  }

  @Test func everyTagFitsIntoAPath() throws {
    #expect(try (0..<1000).map { _ in try tag() }.filter { $0.contains("//") } == [])
  }

  @Test func deniedTagIsRefused() throws {
    let value = try tag()
    let path = "roletag-denylist/" + Base64.encode(Array(value.utf8))
    #expect(try mount.call(.update, path) == TestResponse(status: 204))
    #expect(try login(tag: value).error == "role tag is deny listed")
    #expect(try mount.call(.list, "roletag-denylist/")["keys"] == [.string(value)])
    #expect(try mount.call(.read, path).status == 200)
    #expect(try mount.call(.delete, path).status == 204)
    #expect(try login(tag: value).grant != nil)
    #expect(try mount.call(.update, "roletag-denylist/x").status == 400)
  }

  // MARK: Settings

  @Test func fieldsOfTheOtherTypeAreRefused() throws {
    for fields: JSONObject in [
      ["auth_type": "iam"], ["bound_iam_principal_arn": "arn:aws:iam::1:role/x"], ["bound_account_id": ""],
      ["disallow_reauthentication": true, "allow_instance_migration": true],
      ["inferred_entity_type": "ec2_instance", "inferred_aws_region": "eu-central-1"],
    ] {
      #expect(try mount.call(.update, "role/web", fields).status == 400, "\(JSONText(fields).string)")
    }
    #expect(try mount.call(.update, "config/certificate/x", ["aws_public_cert": "x"]).status == 400)
    #expect(try mount.call(.update, "config/sts/1", ["sts_role": "x"]).status == 400)
  }

  @Test func machinesNeedAnAccessKeyOrTheServersOwnRole() throws {
    try mount.call(.delete, "config/client")
    #expect(try aws.login().error.hasPrefix("the server needs an access key"))
  }
}
