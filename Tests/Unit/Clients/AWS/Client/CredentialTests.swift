import AWSSignature
import EngineFixture
import HTTPClientAPI
import Primitives
import SecretMemory
import Testing

@testable import AWSClient

private let now = Timestamp(seconds: 1_800_000_000)
private let document = #"{"AccessKeyId":"ASIA","SecretAccessKey":"s","Token":"t","Expiration":"2027-01-15T09:00:00Z"}"#

/// All services are names that only the scripted client knows.
private func chain(
  _ environment: StringMap<String>, _ http: ScriptedHTTPClient, clock: WallClock = WallClock { now },
  files: StringMap<String> = [:]
) -> CredentialChain {
  CredentialChain(
    environment: environment, region: "eu-central-1",
    services: CredentialServices(
      securityTokens: { "https://sts.\($0).test/" }, instanceMetadata: "http://instance.test",
      containerMetadata: "http://127.0.0.1:1"), http: http, clock: clock,
    readFile: { path in files[path].map { Array($0.utf8) } },
    runProgram: { words, _ in files[words.joined(separator: " ")].map { Array($0.utf8) } })
}

/// An STS whose keys are named after the keys that have asked, or after the web identity token, and the role.
private func tokenService() -> ScriptedHTTPClient {
  ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
    let form = String(decoding: request.body ?? [], as: UTF8.self).split(separator: "&")
    func field(_ name: String) -> String {
      String(form.first { $0.hasPrefix(name + "=") }?.dropFirst(name.count + 1) ?? "")
    }
    let signature = request.headers.first { $0.name == "Authorization" }?.value ?? ""
    let caller = signature.split(separator: "Credential=").last?.split(separator: "/").first.map(String.init)
    let id = (caller ?? field("WebIdentityToken")) + "." + field("RoleArn") + field("ExternalId")
    let xml =
      "<R><AccessKeyId>\(id)</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken></R>"
    return OutboundResponse(status: request.url == "https://sts.eu-central-1.test/" ? 200 : 404, body: Array(xml.utf8))
  }
}

private let sharedFiles: StringMap<String> = [
  "/home/.aws/credentials": "# keys\r\n[default]\r\naws_access_key_id = D ; old\r\naws_secret_access_key=s\r\n"
    + "[own]\nAWS_ACCESS_KEY_ID=O\naws_secret_access_key=s\n[half]\naws_access_key_id=H\n",
  "/home/.aws/config": """
  [default]
  region = eu-west-3
  aws_access_key_id = replaced
  s3 =
    role_arn = nested
  [profile own]
  role_arn = a
  source_profile = own
  [profile first]
  role_arn = a
  source_profile = default
  [profile second]
  role_arn = b
  external_id = X
  source_profile = first
  [profile web]
  role_arn = a
  web_identity_token_file = /token
  [profile program]
  credential_process = print "a #b"
  [profile failing]
  credential_process = fail
  [profile loop]
  role_arn = a
  source_profile = loop
  [profile sso]
  sso_session = s
  [profile sourceless]
  role_arn = a
  [bare]
  credential_process = print "a #b"
  """,
  "/other":
    "[default]\naws_access_key_id=F\naws_secret_access_key=s\n[p]\naws_access_key_id=P\naws_secret_access_key=s",
  "/token": "jwt", "/bin/sh -c print \"a #b\"": #"{"Version":1,"AccessKeyId":"R","SecretAccessKey":"s"}"#,
]

private let configured = AWSKeys(accessKeyID: "AKIACONFIG", secretKey: SecretBytes(copying: "c".utf8))

@Suite struct CredentialTests {
  @Test func environmentComesBeforeTheConfiguration() throws {
    let http = ScriptedHTTPClient([])
    let variables: StringMap<String> = ["AWS_ACCESS_KEY_ID": "AKIAENV", "AWS_SECRET_ACCESS_KEY": "e"]
    #expect(try chain(variables, http).source(CredentialSettings(keys: configured)).keys().accessKeyID == "AKIAENV")
    #expect(
      try chain(["AWS_ACCESS_KEY_ID": "half"], http).source(CredentialSettings(keys: configured)).keys() == configured)
    #expect(http.requests.isEmpty)
  }

  @Test func webIdentityTokenGivesTheKeysOfARole() throws {
    let xml = """
      <AssumeRoleWithWebIdentityResponse xmlns="https://sts.test/"><AssumeRoleWithWebIdentityResult>
      <Credentials><SessionToken>t&amp;1</SessionToken><SecretAccessKey>s</SecretAccessKey>
      <Expiration>2027-01-15T09:00:00Z</Expiration><AccessKeyId>ASIA</AccessKeyId></Credentials>
      </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
      """
    let http = ScriptedHTTPClient([
      .init("POST", "https://sts.eu-central-1.test/", OutboundResponse(status: 200, body: Array(xml.utf8)))
    ])
    let source = chain(
      ["AWS_ROLE_ARN": "arn:aws:iam::1:role/coffer", "AWS_WEB_IDENTITY_TOKEN_FILE": "/token"], http,
      files: ["/token": "jwt\n"]
    ).source()
    let keys = try source.keys()
    #expect(keys == AWSKeys(accessKeyID: "ASIA", secretKey: SecretBytes(copying: "s".utf8), sessionToken: "t&1"))
    #expect(try source.keys() == keys)
    let body = String(decoding: http.requests.first?.body ?? [], as: UTF8.self)
    #expect(
      body.hasSuffix("&RoleArn=arn%3Aaws%3Aiam%3A%3A1%3Arole%2Fcoffer&RoleSessionName=coffer&WebIdentityToken=jwt"))
  }

  @Test func refusedRoleIsNamed() {
    let xml = "<ErrorResponse><Error><Code>AccessDenied</Code><Message>no</Message></Error></ErrorResponse>"
    let http = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in
      OutboundResponse(status: 403, body: Array(xml.utf8))
    }
    let source = chain(["AWS_ROLE_ARN": "role", "AWS_WEB_IDENTITY_TOKEN_FILE": "/token"], http, files: ["/token": "j"])
    #expect(throws: AWSError(.refused, code: "AccessDenied", "the role role was refused: AccessDenied no")) {
      try source.source().keys()
    }
  }

  @Test func podIdentityReadsItsTokenEachTime() throws {
    let http = ScriptedHTTPClient([.init("GET", "http://169.254.170.23/v1/credentials", .json(document))])
    let source = chain(
      [
        "AWS_CONTAINER_CREDENTIALS_FULL_URI": "http://169.254.170.23/v1/credentials",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": "/pod",
      ], http, files: ["/pod": "p"]
    ).source()
    #expect(try source.keys().sessionToken == "t")
    #expect(http.requests.first?.headers.map(\.value) == ["p"])
    #expect(http.requests.first?.proxy == OutboundProxy.none)
  }

  @Test(arguments: [
    ("https://anywhere.test/", true), ("http://127.0.0.1:8080/c", true), ("http://[::1]:1/", true),
    ("http://169.254.170.2/v2", true), ("http://other.test/", false), ("http://127.0.0.1.other.test/", false),
    ("ftp://127.0.0.1/", false), ("http://", false), ("http://localhost:1@other.test/", false),
  ])
  func tokensOnlyGoToServicesOfThisMachine(_ url: String, isAllowed: Bool) {
    #expect(ContainerRole.isAllowed(url) == isAllowed)
  }

  @Test func instanceRoleNeedsASession() throws {
    let path = "http://instance.test/latest/meta-data/iam/security-credentials/"
    let http = ScriptedHTTPClient([
      .init("PUT", "http://instance.test/latest/api/token", OutboundResponse(status: 200, body: Array("abc".utf8))),
      .init("GET", path, OutboundResponse(status: 200, body: Array("node\n".utf8))),
      .init("GET", path + "node", .json(document)),
    ])
    #expect(try chain([:], http).source().keys().accessKeyID == "ASIA")
    #expect(http.requests.dropFirst().allSatisfy { $0.headers.first?.value == "abc" })
  }

  @Test(arguments: [
    ("", "D"), ("own", "O.a"), ("first", "D.a"), ("second", "D.a.bX"), ("web", "jwt.a"), ("program", "R"),
  ])
  func aProfileLeadsToKeys(profile: String, id: String) throws {
    let chain = chain(["HOME": "/home", "AWS_PROFILE": profile], tokenService(), files: sharedFiles)
    #expect(try chain.source().keys().accessKeyID == id)
  }

  @Test(arguments: ["absent", "half", "failing", "loop", "sso", "sourceless", "bare"])
  func aBrokenProfileDoesNotLeadToAnotherIdentity(profile: String) {
    let http = tokenService()
    let source = chain(["HOME": "/home", "AWS_PROFILE": profile], http, files: sharedFiles).source()
    #expect { try source.keys() } throws: { "\($0)".contains("profile \"\(profile)\"") }
    #expect(http.requests.isEmpty)
  }

  @Test func settingsNameFilesAndRoles() throws {
    func id(_ variables: StringMap<String> = [:], _ change: (inout CredentialSettings) -> Void) throws -> String {
      var settings = CredentialSettings()
      change(&settings)
      return try chain(variables, tokenService(), files: sharedFiles).source(settings).keys().accessKeyID
    }
    let pod: StringMap<String> = ["AWS_ROLE_ARN": "pod", "AWS_WEB_IDENTITY_TOKEN_FILE": "/token", "HOME": "/home"]
    #expect(try id(["AWS_SHARED_CREDENTIALS_FILE": "/other"]) { _ in } == "F")
    #expect(try id(pod) { _ in } == "jwt.pod")
    #expect(try id(pod) { ($0.file, $0.profile) = ("/other", "p") } == "P")
    #expect(try id { ($0.file, $0.role) = ("/other", "a") } == "F.a")
    #expect(try id { ($0.tokenFile, $0.role) = ("/token", "a") } == "jwt.a")
    #expect(throws: AWSError.self) { try id(pod) { $0.file = "/absent" } }
    #expect(chain(pod, tokenService(), files: sharedFiles).configuredRegion() == "eu-west-3")
  }

  /// With a hop limit of 1, the response with the token does not reach a container.
  @Test(arguments: [(200, "", true), (401, "", false), (200, "true", false)])
  func anInstanceWithoutSessionsUsesVersion1(status: Int, isDisabled: String, works: Bool) throws {
    let http = ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
      if request.method == "PUT" { throw HTTPClientError(.timeout, "timed out") }
      return .json(request.url.hasSuffix("/node") ? document : "node", status: status)
    }
    let source = chain(["AWS_EC2_METADATA_V1_DISABLED": isDisabled], http).source()
    if works {
      #expect(try source.keys().accessKeyID == "ASIA")
    } else {
      #expect { try source.keys() } throws: { "\($0)".contains("hop limit") }
    }
  }

  @Test func aBusyServiceOfTheContainerIsAskedAgain() throws {
    let url = "http://127.0.0.1:1/keys"
    let http = ScriptedHTTPClient([.init("GET", url, .json("", status: 503)), .init("GET", url, .json(document))])
    #expect(try chain(["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": "/keys"], http).source().keys().accessKeyID == "ASIA")
  }

  @Test func metadataServiceCanBeDisabled() {
    let http = ScriptedHTTPClient([])
    #expect(throws: AWSError.self) { try chain(["AWS_EC2_METADATA_DISABLED": "true"], http).source().keys() }
    #expect(http.requests.isEmpty)
  }

  @Test func oldKeysServeUntilTheyExpire() throws {
    let time = Locked(now)
    let responses = Locked(0)
    let source = TemporaryCredentials(clock: WallClock { time.withLock { $0 } }) { () throws(AWSError) in
      let count = responses.withLock { count in
        count += 1
        return count
      }
      if count > 1 { throw AWSError(.unavailable, "away") }
      return TemporaryCredentials.Lease(keys: configured, expires: now + .minutes(10))
    }
    for (minutes, calls) in [(0, 1), (4, 1), (6, 2), (9, 3)] as [(Int64, Int)] {
      time.withLock { $0 = now + .minutes(minutes) }
      #expect(try source.keys() == configured)
      #expect(responses.withLock { $0 } == calls)
    }
    time.withLock { $0 = now + .minutes(10) }
    #expect(throws: AWSError(.unavailable, "away")) { try source.keys() }
  }
}
