import AWSClient
import AWSSignature
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import SecretMemory
import Testing

@testable import AWSMethod

private let account = "123456789012"

/// Emulates STS and IAM. The session token of a request names its caller: `ARN|USERID`.
private func aws(_ request: OutboundRequest) -> OutboundResponse {
  func header(_ name: String) -> String { request.headers.first { $0.name.lowercased() == name }?.value ?? "" }
  func xml(_ text: String, status: Int = 200) -> OutboundResponse {
    OutboundResponse(status: status, body: Array(text.utf8))
  }
  let body = String(decoding: request.body ?? [], as: UTF8.self)
  switch request.url {
  case "https://sts.test/" where body.hasPrefix("Action=AssumeRole&"):
    return xml(
      "<R><AccessKeyId>ASIA</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken></R>")
  case "https://sts.test/":
    let caller = header("x-amz-security-token").split(separator: "|").map(String.init)
    guard caller.count == 2, header("host") == "sts.amazonaws.com" else {
      return xml("<ErrorResponse><Error><Code>InvalidClientTokenId</Code></Error></ErrorResponse>", status: 403)
    }
    if header("accept") == "application/json" {
      let result = #"{"Arn":"\#(caller[0])","UserId":"\#(caller[1])","Account":"999999999999"}"#
      return OutboundResponse(
        status: 200, body: Array(#"{"GetCallerIdentityResponse":{"GetCallerIdentityResult":\#(result)}}"#.utf8))
    }
    return xml(
      "<GetCallerIdentityResponse><GetCallerIdentityResult><Arn>\(caller[0])</Arn><UserId>\(caller[1])</UserId>"
        + "<Account>\(account)</Account></GetCallerIdentityResult></GetCallerIdentityResponse>")
  case "https://iam.test/" where body.hasSuffix("&RoleName=web"):
    return xml(
      "<GetRoleResult><Role><RoleId>AROAWEB</RoleId><Arn>arn:aws:iam::\(account):role/team/web</Arn></Role>"
        + "</GetRoleResult>"
    )
  case "https://ec2.test/" where body.hasSuffix("&InstanceId.1=i-1"):
    return xml(
      "<DescribeInstancesResponse><reservationSet><item><ownerId>\(account)</ownerId><instancesSet><item>"
        + "<instanceId>i-1</instanceId><imageId>ami-1</imageId><instanceState><name>running</name></instanceState>"
        + "</item></instancesSet></item></reservationSet></DescribeInstancesResponse>")
  default: return xml("<Error><Code>NoSuchEntity</Code></Error>", status: 404)
  }
}

private let web = "arn:aws:sts::\(account):assumed-role/web/i-1|AROAWEB:i-1"

/// The fields of a login, with the client's side of the protocol.
private func login(
  _ caller: String = web, role: String = "web", serverID: String? = "vault.test",
  body: String = "Action=GetCallerIdentity&Version=2011-06-15", url: String = "https://sts.amazonaws.com/",
  changing change: (inout JSONObject) -> Void = { _ in }
) throws -> JSONObject {
  var request = OutboundRequest("POST", url, headers: [("Content-Type", "application/x-www-form-urlencoded")])
  request.body = Array(body.utf8)
  if let serverID { request.headers.append(("X-Vault-AWS-IAM-Server-ID", serverID)) }
  let keys = AWSKeys(accessKeyID: "AK", secretKey: SecretBytes(copying: "s".utf8), sessionToken: caller)
  let signed = try RequestSigner(region: "us-east-1", service: "sts").sign(
    request, with: keys, at: Timestamp(seconds: 0))
  var headers = JSONObject()
  for (name, value) in signed.headers { headers[name] = [.string(value)] }
  change(&headers)
  func encoded(_ text: String) -> JSONValue { .string(Base64.encode(Array(text.utf8))) }
  return [
    "role": .string(role), "iam_http_request_method": "POST", "iam_request_url": encoded(url),
    "iam_request_body": encoded(body), "iam_request_headers": encoded(JSONText(headers).string),
  ]
}

@Suite struct AWSMethodTests {
  private let http = ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in aws(request) }
  private let mount: MountedFixture<AWSMethod>

  init() throws {
    mount = MountedFixture("auth/aws/", http: http) {
      AWSMethod(context: $0) { service, _ in "https://\(service).test" }
    }
    try mount.call(.update, "config/client", ["iam_server_id_header_value": "vault.test"])
    let role: JSONObject = [
      "bound_iam_principal_arn": .string("arn:aws:iam::\(account):role/web"), "resolve_aws_unique_ids": false,
      "token_policies": "shop",
    ]
    #expect(try mount.call(.update, "role/web", role) == TestResponse(status: 204))
  }

  private func error(_ fields: JSONObject) throws -> String {
    let response = try mount.call(.update, "login", fields)
    #expect(response.status == 400 && response.grant == nil)
    return response.error
  }

  @Test func signedRequestLogsIn() throws {
    let grant = try #require(try mount.call(.update, "login", try login()).grant)
    #expect(grant.policies == ["shop"])
    #expect(grant.displayName == "web")
    let id = try mount.call(.read, "role/web").text("role_id")
    #expect(grant.aliasName == id)
    #expect(grant.metadata == ["account_id": account, "auth_type": "iam", "role_id": id])
    #expect(try mount.renew(grant).policies == ["shop"])
    // Without a name, the role is that of AWS.
    #expect(try mount.call(.update, "login", try login(role: "")).grant != nil)
  }

  @Test func onlyTheConfiguredEndpointIsCalled() throws {
    for url in [
      "https://sts.evil.test/", "https://sts.amazonaws.com.evil.test/", "https://sts.amazonaws.com/x",
      "https://sts.amazonaws.com/?x=1", "https://sts.amazonaws.com@evil.test/", "https://s3.amazonaws.com/",
      "http://169.254.169.254/", "https://sts.a.b.amazonaws.com/",
    ] {
      #expect(try error(try login(url: url)).hasPrefix("iam_request_url must be the URL of STS"))
    }
    #expect(http.requests.isEmpty)
    _ = try mount.call(.update, "login", try login())
    #expect(http.requests.map(\.url) == ["https://sts.test/"])
    #expect(http.requests.allSatisfy { $0.maxRedirects == 0 })
  }

  @Test func onlyGetCallerIdentityIsSent() throws {
    for body in [
      "Action=AssumeRole&Version=2011-06-15", "Action=GetCallerIdentity&Version=2011-06-15&RoleArn=x",
      "Action=GetCallerIdentity&Action=GetCallerIdentity&Version=2011-06-15", "Action=GetCallerIdentity",
    ] {
      #expect(try error(try login(body: body)) == "iam request body is invalid")
    }
    var fields = try login()
    fields["iam_http_request_method"] = "GET"
    #expect(try error(fields).hasPrefix("invalid iam_http_request_method"))
    #expect(http.requests.isEmpty)
  }

  @Test func serverIDMustBeSignedAndRight() throws {
    let prefix = "error validating X-Vault-AWS-IAM-Server-ID header: "
    #expect(
      try error(try login(serverID: nil)) == prefix + "missing header \"X-Vault-AWS-IAM-Server-ID\"")
    #expect(try error(try login(serverID: "other")) == prefix + "expected \"vault.test\" but got \"other\"")
    let unsigned = try login(serverID: nil) { $0["x-vault-aws-iam-server-id"] = "vault.test" }
    #expect(try error(unsigned) == prefix + "vault header wasn't signed")
    #expect(http.requests.isEmpty)
  }

  @Test func unexpectedHeadersAreRefusedOrNotSent() throws {
    let twice = try login { $0["x-amz-date"] = "20200101T000000Z" }
    #expect(try error(twice) == "iam_request_headers must have one text for each header")
    let lines = try login { $0["X"] = "a\r\nX-Other: b" }
    #expect(try error(lines) == "iam_request_headers must have one text for each header")
    let signed = try login { headers in
      let text = headers["Authorization"]?.arrayValue?.first?.stringValue ?? ""
      headers["Authorization"] = .string(text.replacing("host;", with: "host;x-evil;"))
      headers["X-Evil"] = "1"
    }
    #expect(try error(signed) == "invalid request header: x-evil")
    #expect(try error(try login { $0["Authorization"] = "Basic x" }).contains("signature of version 4"))
    #expect(http.requests.isEmpty)
    #expect(try mount.call(.update, "login", try login { $0["X-Unsigned"] = "1" }).grant != nil)
    #expect(http.requests.last?.headers.contains { $0.name.lowercased() == "x-unsigned" } == false)
  }

  @Test(arguments: [
    "arn:aws:sts::123456789012:assumed-role/other/i-1|AROAOTHER:i-1", "arn:aws:iam::123456789012:user/web|AIDAWEB",
    "arn:aws:iam::123456789012:root|123456789012", "arn:aws:sts::123456789012:federated-user/web|123456789012:web",
    "arn:aws:sts::999999999999:assumed-role/web/i-1|AROAWEB:i-1",
  ])
  func otherCallersAreRefused(caller: String) throws { _ = try error(try login(caller)) }

  /// Clients can sign that they want JSON. The path of a user can then look like a response in XML.
  @Test func pathsOfUsersAreNoAnswers() throws {
    let path =
      "<GetCallerIdentityResult><Arn>arn:aws:sts::\(account):assumed-role/web/i-1</Arn><UserId>AROAWEB:i-1</UserId>"
      + "<Account>\(account)</Account></GetCallerIdentityResult>"
    let fields = try login("arn:aws:iam::999999999999:user/\(path)/eve|AIDAEVE") { headers in
      let text = headers["Authorization"]?.arrayValue?.first?.stringValue ?? ""
      headers["Authorization"] = .string(text.replacing("SignedHeaders=", with: "SignedHeaders=accept;"))
      headers["Accept"] = "application/json"
    }
    #expect(try error(fields) == "the caller is neither a user nor a role of IAM")
  }

  @Test func newRoleWithTheSameNameCannotLogIn() throws {
    var role: JSONObject = ["bound_iam_principal_arn": .string("arn:aws:iam::\(account):role/web")]
    #expect(try mount.call(.update, "role/ids", role).error.contains("the server needs an access key"))
    try mount.call(
      .update, "config/client", ["access_key": "AK", "secret_key": "s", "iam_endpoint": "https://iam.test/"])
    #expect(try mount.call(.update, "role/ids", role) == TestResponse(status: 204))
    #expect(try mount.call(.read, "role/ids")["bound_iam_principal_id"] == ["AROAWEB"])
    #expect(try mount.call(.update, "login", try login(role: "ids")).grant != nil)
    let new = "arn:aws:sts::\(account):assumed-role/web/i-1|AROANEW:i-1"
    #expect(try error(try login(new, role: "ids")).contains("does not belong to the role"))
    role["bound_iam_principal_arn"] = .string("arn:aws:iam::999999999999:role/web")
    #expect(try mount.call(.update, "role/ids", role).error.contains("another account"))
  }

  @Test(arguments: [("aws", "us-east-1"), ("aws-us-gov", "us-gov-west-1"), ("aws-cn", "cn-north-1")])
  func principalsAreLookedUpInTheirAccountAndPartition(partition: String, region: String) throws {
    try mount.call(.update, "config/client", ["access_key": "AK", "secret_key": "s"])
    try mount.call(.update, "config/sts/" + account, ["sts_role": "arn:aws:iam::123456789012:role/look"])
    try mount.call(.update, "role/web", ["bound_iam_principal_arn": .string("arn:\(partition):iam::\(account):role/*")])
    let caller = "arn:\(partition):sts::\(account):assumed-role/web/i-1|AROAWEB:i-1"
    // The emulation's role is in the default partition.
    #expect((try mount.call(.update, "login", try login(caller)).grant != nil) == (partition == "aws"))
    let signature = http.requests.last?.headers.last?.value ?? ""
    #expect(signature.contains("Credential=ASIA/") && signature.contains("/\(region)/iam/"))
  }

  @Test func principalsAreLookedUpWithTheServersOwnCredentials() throws {
    let keys = AWSKeys(accessKeyID: "OWN", secretKey: SecretBytes(copying: "s".utf8))
    let mount = MountedFixture("auth/aws/", http: http) {
      AWSMethod(context: $0, address: { service, _ in "https://\(service).test" }) { _, _ in FixedCredentials(keys) }
    }
    try mount.call(.update, "role/web", ["bound_iam_principal_arn": .string("arn:aws:iam::\(account):role/web")])
    #expect(try mount.call(.read, "role/web")["bound_iam_principal_id"] == ["AROAWEB"])
  }

  @Test(arguments: [(-1, 200), (0, 400)] as [(Int64, Int)])
  func aThrottledLoginIsRepeated(maxRetries: Int64, status: Int) throws {
    let throttled = OutboundResponse(status: 400, body: Array("<Error><Code>Throttling</Code></Error>".utf8))
    let http = ScriptedHTTPClient([
      .init("POST", "https://sts.test/", throttled),
      .init("POST", "https://sts.test/") { (request: OutboundRequest) throws(HTTPClientError) in aws(request) },
    ])
    let mount = MountedFixture("auth/aws/", http: http) { AWSMethod(context: $0) { _, _ in "" } }
    try mount.call(.update, "config/client", ["max_retries": .int(maxRetries), "sts_endpoint": "sts.test/"])
    try mount.call(.update, "role/web", ["bound_account_id": .string(account)])
    #expect(try mount.call(.update, "login", try login()).status == status)
  }

  @Test(arguments: ["sts.eusc-de-east-1.amazonaws.eu", "sts.cn-north-1.amazonaws.com.cn"])
  func requestsForOtherPartitionsReachSTS(host: String) throws {
    try mount.call(.update, "login", try login(url: "https://\(host)/"))
    #expect(http.requests.map(\.url) == ["https://sts.test/"])
  }

  @Test func aReadHasTheSpellingOfVault() throws {
    let fields: JSONObject = [
      "allowed_sts_header_values": "X-Custom,x-OTHER", "sts_endpoint": "https://sts.test/", "identity_token_ttl": "1m",
    ]
    try mount.call(.update, "config/client", fields)
    let response = try mount.call(.read, "config/client")
    #expect(response["allowed_sts_header_values"] == ["X-Custom", "X-Other"])
    #expect(response["sts_endpoint"] == "https://sts.test/" && response["identity_token_ttl"] == 60)
    let signed = try login { headers in
      let text = headers["Authorization"]?.arrayValue?.first?.stringValue ?? ""
      headers["Authorization"] = .string(text.replacing("host;", with: "host;x-custom;"))
      headers["X-Custom"] = "1"
    }
    #expect(try mount.call(.update, "login", signed).grant != nil)
  }

  @Test func wildcardsMatchTheWholeARN() throws {
    try mount.call(.update, "config/client", ["access_key": "AK", "secret_key": "s"])
    for (pattern, isAdmitted) in [("role/team/*", true), ("role/web*", false), ("*", true)] {
      let arn = JSONValue.string("arn:aws:iam::\(account):\(pattern)")
      #expect(try mount.call(.update, "role/all", ["bound_iam_principal_arn": arn]) == TestResponse(status: 204))
      #expect((try mount.call(.update, "login", try login(role: "all")).grant != nil) == isAdmitted)
    }
  }

  @Test func renewalEndsWhenAWildcardNoLongerMatches() throws {
    try mount.call(.update, "config/client", ["access_key": "AK", "secret_key": "s"])
    func bind(_ pattern: String) throws {
      let arn = JSONValue.string("arn:aws:iam::\(account):\(pattern)")
      #expect(try mount.call(.update, "role/all", ["bound_iam_principal_arn": arn]) == TestResponse(status: 204))
    }
    try bind("role/*")
    let grant = try #require(try mount.call(.update, "login", try login(role: "all")).grant)
    try bind("role/team/*")
    _ = try mount.renew(grant)
    try bind("role/other/*")
    #expect(throws: EngineError.self) { try mount.renew(grant) }
  }

  @Test func renewalEndsWhenTheRoleNoLongerAdmitsTheCaller() throws {
    let grant = try #require(try mount.call(.update, "login", try login()).grant)
    try mount.call(.update, "role/web", ["bound_iam_principal_arn": .string("arn:aws:iam::\(account):role/other")])
    #expect(throws: EngineError.self) { try mount.renew(grant) }
  }

  @Test func renewalComparesWildcardsWithTheWholeARN() throws {
    try mount.call(.update, "config/client", ["access_key": "AK", "secret_key": "s"])
    let grant = try #require(try mount.call(.update, "login", try login()).grant)
    for (pattern, isAdmitted) in [("role/team/*", true), ("role/web*", false)] {
      let arn = JSONValue.string("arn:aws:iam::\(account):\(pattern)")
      try mount.call(.update, "role/web", ["bound_iam_principal_arn": arn])
      #expect(((try? mount.renew(grant)) != nil) == isAdmitted)
      #expect((try mount.call(.update, "login", try login()).grant != nil) == isAdmitted)
    }
  }

  @Test func roleCanBeLimitedToMachines() throws {
    try mount.call(.update, "config/client", ["access_key": "AK", "secret_key": "s"])
    var role: JSONObject = [
      "inferred_entity_type": "ec2_instance", "inferred_aws_region": "eu-central-1", "bound_ami_id": "ami-1",
    ]
    #expect(try mount.call(.update, "role/web", role) == TestResponse(status: 204))
    try mount.call(.update, "config/identity", ["iam_metadata": "inferred_entity_id"])
    let grant = try #require(try mount.call(.update, "login", try login()).grant)
    #expect(grant.aliasMetadata == ["inferred_entity_id": "i-1"])
    #expect(try mount.renew(grant).policies == ["shop"])
    // A person who assumes the role chooses another name for the session.
    let person = "arn:aws:sts::\(account):assumed-role/web/ann|AROAWEB:ann"
    #expect(try error(try login(person)).contains("not that of a machine"))
    let stopped = "arn:aws:sts::\(account):assumed-role/web/i-2|AROAWEB:i-2"
    #expect(try error(try login(stopped)).contains("NoSuchEntity"))
    role["bound_ami_id"] = "ami-2"
    try mount.call(.update, "role/web", role)
    #expect(try error(try login()).contains("bound_ami_id"))
    #expect(throws: EngineError.self) { try mount.renew(grant) }
  }

  @Test func rolesOfEarlierVersionsOpen() throws {
    let arn = "arn:aws:iam::\(account):role/web"
    let record = #"{"id":"i","arns":["\#(arn)"],"ids":[],"accounts":[],"resolves_ids":false,"token":{}}"#
    try mount.method.storage.put("role/old", Array(record.utf8))
    try mount.method.storage.put("config/identity", Array(#"{"alias":"full_arn","metadata":["auth_type"]}"#.utf8))
    let grant = try mount.call(.update, "login", try login(role: "old")).grant
    #expect(grant?.aliasName == "arn:aws:sts::\(account):assumed-role/web/i-1")
    #expect(try mount.call(.read, "role/old")["auth_type"] == "iam")
  }

  @Test func unsupportedRestrictionsAreRefused() throws {
    for field in ["bound_ami_id", "bound_vpc_id", "inferred_entity_type", "inferred_aws_region", "role_tag"] {
      #expect(try mount.call(.update, "role/x", [field: "a", "bound_account_id": "1"]).status == 400)
    }
    #expect(try mount.call(.update, "role/x", ["auth_type": "vm"]).status == 400)
    #expect(try mount.call(.update, "role/x", [:]).error.hasPrefix("at least one bound parameter"))
    #expect(try mount.call(.update, "config/client", ["use_sts_region_from_client": true]).status == 400)
  }

  @Test func damagedRequestsOnlyReachSTS() throws {
    let random = RandomSource.seeded(9)
    let names = ["iam_request_url", "iam_request_body", "iam_request_headers"]
    for _ in 0..<300 {
      var fields = try login()
      let name = names[Int(random.below(3))]
      var bytes = try Base64.decode(fields[name]?.stringValue ?? "")
      bytes[Int(random.below(UInt64(bytes.count)))] = UInt8(random.below(256))
      fields[name] = .string(Base64.encode(bytes))
      _ = try mount.call(.update, "login", fields)
    }
    #expect(http.requests.allSatisfy { $0.url == "https://sts.test/" })
    #expect(http.requests.allSatisfy { String(decoding: $0.body ?? [], as: UTF8.self).count == 43 })
  }
}
