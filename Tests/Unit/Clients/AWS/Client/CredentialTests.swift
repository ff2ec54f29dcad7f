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
    readFile: { path in files[path].map { Array($0.utf8) } })
}

private let configured = AWSKeys(accessKeyID: "AKIACONFIG", secretKey: SecretBytes(copying: "c".utf8))

@Suite struct CredentialTests {
  @Test func environmentComesBeforeTheConfiguration() throws {
    let http = ScriptedHTTPClient([])
    let variables: StringMap<String> = ["AWS_ACCESS_KEY_ID": "AKIAENV", "AWS_SECRET_ACCESS_KEY": "e"]
    #expect(try chain(variables, http).source(configured: configured).keys().accessKeyID == "AKIAENV")
    #expect(try chain(["AWS_ACCESS_KEY_ID": "half"], http).source(configured: configured).keys() == configured)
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
    ("ftp://127.0.0.1/", false), ("http://", false),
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

  @Test func metadataServiceCanBeDisabled() {
    let http = ScriptedHTTPClient([])
    #expect(throws: AWSError.self) { try chain(["AWS_EC2_METADATA_DISABLED": "true"], http).source().keys() }
    #expect(http.requests.isEmpty)
  }

  @Test func oldKeysServeUntilTheyExpire() throws {
    let time = Locked(now)
    let answers = Locked(0)
    let source = TemporaryCredentials(clock: WallClock { time.withLock { $0 } }) { () throws(AWSError) in
      let count = answers.withLock { count in
        count += 1
        return count
      }
      if count > 1 { throw AWSError(.unavailable, "away") }
      return TemporaryCredentials.Lease(keys: configured, expires: now + .minutes(10))
    }
    for (minutes, calls) in [(0, 1), (4, 1), (6, 2), (9, 3)] as [(Int64, Int)] {
      time.withLock { $0 = now + .minutes(minutes) }
      #expect(try source.keys() == configured)
      #expect(answers.withLock { $0 } == calls)
    }
    time.withLock { $0 = now + .minutes(10) }
    #expect(throws: AWSError(.unavailable, "away")) { try source.keys() }
  }
}
