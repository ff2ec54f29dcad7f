import ACMEFixture
import CertificateFixture
import Cryptography
import DNSClient
import EngineFixture
import HTTPClientAPI
import NameServerFixture
import Primitives
import Testing
import TimeFixture

@testable import ACME

@Suite struct ValidationTests {
  private let name: ACMEIdentifier
  private let servers = Locked<[NameServer]>([])

  init() throws { name = try ACMEIdentifier(dns: "shop.example.com") }

  private func validator(
    _ dns: NameServer.Zone, own: [String] = [], http: any HTTPClient = UnavailableHTTPClient()
  ) -> ChallengeValidator {
    let server = NameServer { dns.respond(to: $0) }
    servers.withLock { $0.append(server) }
    return ChallengeValidator(
      resolver: DNSResolver(servers: [server.address], attemptLimit: .hangLimit), http: http,
      forbidden: ForbiddenTargets(access: .unrestricted, own: own))
  }

  private func challenge(_ kind: Challenge.Kind) throws -> Challenge {
    try #require(Authorization(id: "a", name, now: Timestamp(seconds: 0), random: .seeded(1)).challenge(kind))
  }

  @Test func checksDNSRecords() throws {
    let challenge = try challenge(.dns)
    let digest = HashFunction.sha256.digest(of: Array("\(challenge.token).thumb".utf8))
    let text = Base64.encode(digest, alphabet: .url, padded: false)
    let record = "_acme-challenge.shop.example.com"
    try validator(NameServer.Zone(texts: [record: ["other", text]])).check(challenge, for: name, thumbprint: "thumb")
    for texts: StringMap<[String]> in [[record: ["other"]], [:]] {
      #expect(throws: ACMEProblem.self) {
        try validator(NameServer.Zone(texts: texts)).check(challenge, for: name, thumbprint: "thumb")
      }
    }
  }

  @Test func readsFilesAtTheCheckedAddress() throws {
    let challenge = try challenge(.http)
    let path = "/.well-known/acme-challenge/" + challenge.token
    let client = ScriptedHTTPClient { request in
      if request.tls.serverName == "shop.example.com" {
        return OutboundResponse(status: 302, headers: [("Location", "https://www.example.com/x?y#z")])
      }
      return OutboundResponse(status: 200, body: Array("\(challenge.token).thumb\n".utf8))
    }
    let dns = NameServer.Zone(addresses: [
      "shop.example.com": [[10, 1, 2, 3]], "www.example.com": [Array(repeating: 0x20, count: 16)],
    ])
    try validator(dns, http: client).check(challenge, for: name, thumbprint: "thumb")
    #expect(
      client.requests.map { "\($0.url) \($0.headers[0].value) \($0.tls.serverName) \($0.maxRedirects)" } == [
        "http://10.1.2.3:80\(path) shop.example.com shop.example.com 0",
        "https://[2020:2020:2020:2020:2020:2020:2020:2020]:443/x?y www.example.com www.example.com 0",
      ])
    #expect(throws: ACMEProblem.self) {
      try validator(dns, http: client).check(challenge, for: name, thumbprint: "other")
    }
  }

  /// Names and redirects that lead to this server's neighbours. Nothing here uses a network.
  @Test func connectsToNoForbiddenTarget() throws {
    let challenge = try challenge(.http)
    for address: [UInt8] in [[127, 0, 0, 1], [169, 254, 169, 254], [10, 0, 0, 9]] {
      let client = ScriptedHTTPClient { _ in OutboundResponse(status: 200) }
      let dns = NameServer.Zone(addresses: ["shop.example.com": [address]])
      #expect(throws: ACMEProblem.self) {
        try validator(dns, own: ["10.0.0.9"], http: client).check(challenge, for: name, thumbprint: "t")
      }
      #expect(client.requests.isEmpty)
    }
    let targets = [
      "http://127.0.0.1/", "http://[::ffff:127.0.0.1]/", "http://inner.example.com/", "//127.0.0.1/", "ftp://a/",
      "http://10.1.2.3:8200/v1/sys/health", "http://a@10.1.2.3/", "file:///etc/passwd",
    ]
    for target in targets {
      let client = ScriptedHTTPClient { _ in OutboundResponse(status: 301, headers: [("location", target)]) }
      let dns = NameServer.Zone(addresses: [
        "shop.example.com": [[10, 1, 2, 3]], "inner.example.com": [[169, 254, 1, 1]],
      ])
      #expect(throws: ACMEProblem.self) {
        try validator(dns, http: client).check(challenge, for: name, thumbprint: "t")
      }
      #expect(client.requests.count == 1, "\(target)")
    }
  }

  @Test func aTenantCannotPermitMoreThanTheServerDoes() {
    let permitted = ["127.0.0.1", "10.0.0.1"].compactMap { AddressBlock($0) }
    let targets = ForbiddenTargets(access: .tenant(.default), own: [], permitted: permitted)
    #expect(targets.contains([127, 0, 0, 1]))
    #expect(!targets.contains([10, 0, 0, 1]))
  }

  @Test func knowsForbiddenTargets() throws {
    func isForbidden(_ text: String, _ targets: ForbiddenTargets) throws -> Bool {
      targets.contains(try #require(IPAddress.bytes(text)))
    }
    let usual = ForbiddenTargets(access: .unrestricted, own: ["10.0.0.9", "2001:db8::9"])
    let forbidden = [
      "127.0.0.1", "127.9.9.9", "0.0.0.0", "169.254.169.254", "10.0.0.9", "224.0.0.1", "255.255.255.255", "::1", "::",
      "fe80::1", "2001:db8::9", "::ffff:127.0.0.1", "::ffff:10.0.0.9", "::127.0.0.1", "64:ff9b::7f00:1",
      "2002:7f00:1::1",
      "fd00:ec2::254", "ff02::1",
    ]
    for address in forbidden { #expect(try isForbidden(address, usual), "\(address)") }
    // Private addresses are what an internal authority is for.
    for address in ["10.0.0.8", "192.168.1.1", "172.16.0.1", "8.8.8.8", "fd12::1", "2001:db8::8", "2002:a00:8::1"] {
      #expect(try !isForbidden(address, usual), "\(address)")
    }
    func limited(_ permitted: [String], _ excluded: [String] = []) -> ForbiddenTargets {
      ForbiddenTargets(
        access: .unrestricted, own: ["127.0.0.1", "10.0.0.9"], permitted: permitted.compactMap { AddressBlock($0) },
        excluded: excluded.compactMap { AddressBlock($0) })
    }
    #expect(try !isForbidden("127.0.0.1", limited(["127.0.0.1"])))
    #expect(try !isForbidden("127.0.0.1", limited(["127.0.0.0/8"])))
    #expect(try isForbidden("127.0.0.2", limited(["127.0.0.1"])))
    #expect(try isForbidden("10.0.0.9", limited(["10.0.0.0/8"])))
    #expect(try !isForbidden("10.0.0.9", limited(["10.0.0.9"])))
    #expect(try isForbidden("127.0.0.1", limited(["0.0.0.0/0"])))
    #expect(try isForbidden("127.0.0.1", limited(["127.0.0.1"], ["127.0.0.0/8"])))
    #expect(try isForbidden("10.0.0.1", limited(["192.0.2.0/24"])))
    #expect(try isForbidden("10.0.0.1", limited([], ["10.0.0.0/8"])))
  }

  @Test func checksCertificatesOfTLSChallenges() throws {
    let folder = CertificateFolder()
    let digest = Hex.encode(HashFunction.sha256.digest(of: Array("t.thumb".utf8)))
    func check(_ extensions: [String]) throws {
      try folder.issue("c", "/CN=c", extensions)
      try folder.run("openssl x509 -in c.pem -outform DER -out c.der")
      try ChallengeValidator.verifyCertificate(folder.bytes("c.der"), name, "t.thumb")
    }
    let jws = "1.3.6.1.5.5.7.1.31=critical,DER:0420\(digest)"
    try check(["subjectAltName=DNS:shop.example.com", jws])
    for extensions in [
      ["subjectAltName=DNS:shop.example.com"], ["subjectAltName=DNS:other.example.com", jws], [jws],
      ["subjectAltName=DNS:shop.example.com,DNS:b.c", jws],
      ["subjectAltName=DNS:shop.example.com,email:a@b.c", jws],
      ["subjectAltName=DNS:shop.example.com", "1.3.6.1.5.5.7.1.31=DER:0420\(digest)"],
    ] {
      #expect(throws: ACMEProblem.self, "\(extensions)") { try check(extensions) }
    }
  }
}
