import ACME
import ACMEFixture
import Cryptography
import DNSClient
import EngineAPI
import EngineFixture
import JSONText
import NameServerFixture
import Primitives
import SecretMemory
import Testing
import TimeFixture
import X509

@testable import PKIEngine

private struct NoOrigin: CallOrigin {}

/// A mount with ACME, and a client of it.
private final class ACMEMount {
  static let base = "https://ca.example.com/v1/pki/"

  let zone = Locked(NameServer.Zone())
  let pki: MountedPKI
  var client: TestClient
  var account = ""
  var lastHeaders: [(name: String, value: String)] = []

  init(_ settings: JSONObject = ["eab_policy": "not-required", "default_directory_policy": "sign-verbatim"]) throws {
    client = try TestClient()
    let server = NameServer { [zone] query in zone.withLock { $0 }.respond(to: query) }
    let network = ValidationNetwork(nameServers: { [server.address] }, ownAddresses: { [] })
    let mountSettings = MountSettings(
      defaultTTL: .hours(768), maxTTL: .hours(8760), options: [:],
      allowedResponseHeaders: ["location", "replay-nonce", "link"])
    pki = MountedPKI("pki/") { context in
      PKIMount(
        context: MountContext(
          path: context.path, accessor: "a", uuid: "u", type: "pki", storage: context.storage, clock: context.clock,
          random: context.random, settings: { mountSettings }, log: { _, _ in }, access: context.access),
        network: network)
    }
    try pki.addIssuer("shop")
    try pki.method.changeAuthorities { authorities, _ in authorities.cluster.path = String(Self.base.dropLast()) }
    var fields = settings
    fields["enabled"] = true
    #expect(try pki.write("config/acme", fields).status == 200)
  }

  func send(_ operation: EngineAPI.Operation, _ path: String, _ body: [UInt8] = []) throws -> (Int, JSONValue) {
    let match = try #require(try pki.engine.match(path, isList: operation == .list))
    let (route, captures) = (match.route, match.captures)
    let reply = try route.run(
      Call(
        id: "id", operation: operation, mountPoint: "pki/", path: path, captures: captures, fields: [:], rawBody: body,
        headers: [:], remoteAddress: "192.0.2.1", now: pki.time, principal: nil, wrapTTL: nil, origin: NoOrigin()))
    lastHeaders = reply.headers
    switch reply.content {
    case .plain(let text): return (reply.status ?? 200, try text.parsed())
    case .raw(_, let bytes):
      return (reply.status ?? 200, (try? JSONParser.parse(bytes)) ?? .string(String(decoding: bytes, as: UTF8.self)))
    default: return (reply.status ?? 200, nil)
    }
  }

  /// Signs and sends a request. An empty payload is POST-as-GET.
  func post(_ path: String, _ payload: String = "", byKey: Bool = false) throws -> (Int, JSONValue) {
    _ = try send(.read, "acme/new-nonce")
    let nonce = lastHeaders.first { $0.name == "Replay-Nonce" }?.value ?? ""
    var header: JSONObject = ["nonce": .string(nonce), "url": .string(Self.base + path)]
    if byKey { header["jwk"] = .object(client.jwk) } else { header["kid"] = .string(account) }
    return try send(.update, path, JSONText(client.request(header, payload)).bytes)
  }

  func createAccount(_ payload: String = "{}") throws -> Int {
    let (status, _) = try post("acme/new-account", payload, byKey: true)
    account = lastHeaders.first { $0.name == "Location" }?.value ?? account
    return status
  }

  /// The path of a URL below the mount.
  func path(_ value: JSONValue?) -> String { String((value?.stringValue ?? "").dropFirst(Self.base.utf8.count)) }

  /// Orders a certificate, and has the name validated by a DNS record.
  func provedOrder(_ name: String) throws -> (path: String, JSONValue) {
    let (status, order) = try post("acme/new-order", #"{"identifiers":[{"type":"dns","value":"\#(name)"}]}"#)
    #expect(status == 201)
    let orderPath = path(lastHeaders.first { $0.name == "Location" }.map { .string($0.value) })
    let (_, authorization) = try post(path(order["authorizations"]?.arrayValue?.first))
    let challenge = authorization["challenges"]?.arrayValue?.first { $0["type"] == "dns-01" }
    let token = challenge?["token"]?.stringValue ?? ""
    let thumbprint = try AccountKey(jwk: client.jwk).thumbprint
    let digest = HashFunction.sha256.digest(of: Array("\(token).\(thumbprint)".utf8))
    zone.withLock {
      $0.texts["_acme-challenge.\(name)"] = [Base64.encode(digest, alphabet: .url, padded: false)]
    }
    #expect(try post(path(challenge?["url"]), "{}").1["status"] == "processing")
    waitForValidations()
    return (orderPath, try post(orderPath).1)
  }

  /// Waits until no check runs.
  func waitForValidations() {
    let isIdle: Void? = pki.method.validations.wait(atMost: .hangLimit) { $0.isIdle ? () : nil }
    #expect(isIdle != nil)
  }

  func request(
    _ names: [String], encodedNames: [[UInt8]] = [], subject: [DistinguishedName.Attribute] = [],
    key: AsymmetricKey? = nil
  ) throws -> String {
    let key = try key ?? AsymmetricKey.generate(.ecdsa(.p256))
    let list = names.map { DER.implicit(2, Array($0.utf8)) } + encodedNames
    let extensions = [CertificateExtension(type: "2.5.29.17", value: DER.sequence(of: list))]
    let der = try CertificateSigningRequest.signed(
      subject: DistinguishedName.der(subject.map { [$0] }), extensions: extensions, by: key, .ecdsa(.sha256))
    return #"{"csr":"\#(TestClient.encode(der))"}"#
  }
}

@Suite struct ACMEProtocolTests {
  @Test func issuesCertificates() throws {
    let mount = try ACMEMount()
    #expect(try mount.createAccount() == 201)
    #expect(try mount.createAccount() == 200)
    let (orderPath, order) = try mount.provedOrder("shop.example.com")
    #expect(order["status"] == "ready")
    let finalize = mount.path(order["finalize"])
    for names in [["other.example.com"], ["shop.example.com", "other.example.com"], []] {
      #expect(try mount.post(finalize, mount.request(names)).1["type"] == "urn:ietf:params:acme:error:badCSR")
    }
    // These names are not validated, and the key of the account is only for the account.
    typealias Kind = DistinguishedName.AttributeType
    for request in [
      try mount.request(["shop.example.com"], subject: [.init(type: Kind.userID, value: "admin")]),
      try mount.request(["shop.example.com"], subject: [.init(type: Kind.serialNumber, value: "1")]),
      try mount.request(["shop.example.com"], key: mount.client.key),
    ] {
      #expect(try mount.post(finalize, request).1["type"] == "urn:ietf:params:acme:error:badCSR")
    }
    let (status, finished) = try mount.post(finalize, mount.request(["shop.example.com"]))
    #expect(status == 200 && finished["status"] == "valid", "\(finished)")
    let chain = try mount.post(mount.path(finished["certificate"])).1.stringValue ?? ""
    let certificates = try Certificate.all(pem: chain)
    #expect(certificates.first?.alternativeNames.dnsNames == ["shop.example.com"])
    #expect(certificates.first?.extendedKeyUsage == [ExtendedKeyUsage.serverAuthentication])
    #expect(try mount.post(finalize, mount.request(["shop.example.com"])).0 == 403)
    #expect(try mount.post("acme/orders").1["orders"]?.arrayValue?.count == 1)

    // Nobody else may see or revoke it.
    let der = TestClient.encode(certificates.first?.der ?? [])
    let (owner, account) = (mount.client, mount.account)
    mount.client = try TestClient()
    _ = try mount.createAccount()
    #expect(try mount.post(orderPath).0 == 400)
    #expect(try mount.post("acme/revoke-cert", #"{"certificate":"\#(der)"}"#).0 == 401)
    (mount.client, mount.account) = (owner, account)
    #expect(try mount.post("acme/revoke-cert", #"{"certificate":"\#(der)","reason":4}"#).0 == 400)
    #expect(try mount.post("acme/revoke-cert", #"{"certificate":"\#(der)"}"#).1["state"] == "revoked")
    let (again, problem) = try mount.post("acme/revoke-cert", #"{"certificate":"\#(der)"}"#)
    #expect(again == 400 && problem["type"] == "urn:ietf:params:acme:error:alreadyRevoked")
  }

  /// A mount whose directory has a role for names below example.com, and an account.
  private func mountWithRole(_ fields: JSONObject = [:]) throws -> ACMEMount {
    let mount = try ACMEMount()
    var role: JSONObject = ["allowed_domains": "example.com", "allow_subdomains": true, "key_type": "any"]
    for member in fields.members { role[member.name] = member.value }
    #expect(try mount.pki.write("roles/web", role).status == 200)
    #expect(try mount.pki.write("config/acme", ["default_directory_policy": "role:web"]).status == 200)
    #expect(try mount.createAccount() == 201)
    return mount
  }

  @Test func requestsNeedNoCommonName() throws {
    let (short, long) = ("shop.example.com", String(repeating: "a", count: 60) + ".example.com")
    let cases: [(JSONObject, String, String)] = [
      ([:], short, short), ([:], long, ""), (["require_cn": false], short, ""),
      (["cn_validations": "email"], short, ""),
      (["use_csr_sans": false, "use_csr_common_name": false, "require_cn": false], short, ""),
    ]
    for (role, name, commonName) in cases {
      let mount = try mountWithRole(role)
      let (_, order) = try mount.post(mount.path(mount.provedOrder(name).1["finalize"]), mount.request([name]))
      try #require(order["status"] == "valid", "\(order)")
      let leaf = try Certificate.all(pem: mount.post(mount.path(order["certificate"])).1.stringValue ?? "").first
      #expect(leaf?.subject.commonName == commonName && leaf?.alternativeNames.dnsNames == [name])
    }
  }

  @Test(arguments: [("dns", "a.example.org"), ("dns", "*.example.com"), ("ip", "192.0.2.7")])
  func theRoleRefusesAnOrderAtOnce(type: String, value: String) throws {
    let mount = try mountWithRole(["allow_ip_sans": false, "allow_wildcard_certificates": false])
    let identifiers = #"[{"type":"dns","value":"a.example.com"},{"type":"\#(type)","value":"\#(value)"}]"#
    let (status, problem) = try mount.post("acme/new-order", #"{"identifiers":\#(identifiers)}"#)
    #expect(status == 400 && problem["type"] == "urn:ietf:params:acme:error:rejectedIdentifier")
    #expect(try mount.post("acme/orders").1["orders"]?.arrayValue?.count == 0)
  }

  @Test(arguments: [false, true]) func aDeactivatedAuthorizationEndsItsOrder(isProved: Bool) throws {
    let mount = try mountWithRole()
    let order =
      isProved
      ? try mount.provedOrder("a.example.com").1
      : try mount.post("acme/new-order", #"{"identifiers":[{"type":"dns","value":"a.example.com"}]}"#).1
    let (authorization, finalize) = (
      mount.path(order["authorizations"]?.arrayValue?.first), mount.path(order["finalize"])
    )
    #expect(try mount.post(authorization, #"{"status":"valid"}"#).0 == 400)
    #expect(try mount.post(authorization, #"{"status":"deactivated"}"#).1["status"] == "deactivated")
    #expect(try mount.post(authorization).1["status"] == "deactivated")
    #expect(try mount.post(String(finalize.dropLast("/finalize".count))).1["status"] == "invalid")
    #expect(try mount.post(finalize, mount.request(["a.example.com"])).0 == 403)
  }

  /// `sign-verbatim` would copy every name of the request.
  @Test func strangersHaveABudget() throws {
    let mount = try ACMEMount()
    #expect(try mount.createAccount(#"{"unused":"\#(String(repeating: "a", count: 64 << 10))"}"#) == 400)
    #expect(try mount.createAccount() == 201)
    let now = mount.pki.time
    mount.pki.method.acmeBudget.withLock { budget in
      for bits in (0...22).reversed() { _ = budget.spend(1 << bits, now: now) }
    }
    let order = #"{"identifiers":[{"type":"dns","value":"shop.example.com"}]}"#
    #expect(try mount.post("acme/new-order", order).0 == 429)
    mount.pki.step(.hours(1))
    #expect(try mount.post("acme/new-order", order).0 == 201)
  }

  @Test func certificatesContainOnlyProvedNames() throws {
    let mount = try ACMEMount()
    _ = try mount.createAccount()
    let finalize = mount.path(try mount.provedOrder("shop.example.com").1["finalize"])
    let email = DER.implicit(1, Array("admin@shop.example.com".utf8))
    let uri = DER.implicit(6, Array("spiffe://shop.example.com/admin".utf8))
    let address = DER.implicit(7, [192, 0, 2, 7])
    for name in [email, uri, address] {
      let (_, response) = try mount.post(finalize, mount.request(["shop.example.com"], encodedNames: [name]))
      #expect(response["type"] == "urn:ietf:params:acme:error:badCSR")
      #expect(response["detail"]?.stringValue?.contains("names") == true, "\(response)")
    }
    #expect(try mount.post(finalize, mount.request(["shop.example.com"])).1["status"] == "valid")
  }

  @Test func refusesWrongRequests() throws {
    let mount = try ACMEMount()
    _ = try mount.createAccount()
    _ = try mount.send(.read, "acme/new-nonce")
    let nonce = mount.lastHeaders.first { $0.name == "Replay-Nonce" }?.value ?? ""
    func send(_ header: JSONObject) throws -> String {
      var all: JSONObject = [
        "nonce": .string(nonce), "url": .string(ACMEMount.base + "acme/orders"), "kid": .string(mount.account),
      ]
      for member in header.members { all[member.name] = member.value.isNull ? JSONValue?.none : member.value }
      let (_, response) = try mount.send(.update, "acme/orders", JSONText(mount.client.request(all)).bytes)
      return (response["type"]?.stringValue ?? "ok").split(separator: ":").last.map { String($0) } ?? ""
    }
    #expect(try send(["url": .string(ACMEMount.base + "acme/new-order")]) == "unauthorized")
    #expect(try send(["nonce": "AAAA"]) == "badNonce")
    #expect(try send(["nonce": nil]) == "badNonce")
    #expect(try send(["kid": "https://ca.example.com/x"]) == "accountDoesNotExist")
    #expect(try send(["kid": nil, "jwk": .object(mount.client.jwk)]) == "malformed")
    #expect(try send([:]) == "ok")
    #expect(try send([:]) == "badNonce")
  }

  @Test func needsExternalAccounts() throws {
    let mount = try ACMEMount(["eab_policy": "always-required", "default_directory_policy": "sign-verbatim"])
    #expect(try mount.createAccount() == 401)
    let external = try mount.pki.write("acme/new-eab")
    let secret = try Base64.decode(external.text("key"), alphabet: .url, padded: false)
    let header: JSONObject = [
      "alg": "HS256", "kid": .string(external.text("id")), "url": .string(ACMEMount.base + "acme/new-account"),
    ]
    let message =
      TestClient.encode(JSONText(header).bytes) + "." + TestClient.encode(JSONText(mount.client.jwk).bytes)
    let code = HMACKey(SecretBytes(copying: secret)).authenticate(message)
    let parts = message.split(separator: ".")
    let binding: JSONObject = [
      "protected": .string(String(parts[0])), "payload": .string(String(parts[1])),
      "signature": .string(TestClient.encode(code)),
    ]
    #expect(try mount.createAccount(JSONText(["externalAccountBinding": .object(binding)] as JSONObject).string) == 201)
    #expect(try mount.pki.call(.list, "eab/").status == 404)
    #expect(try mount.post("acme/orders").0 == 200)
  }

  @Test func issuesNothingBeforeItIsConfigured() throws {
    let mount = try ACMEMount([:])
    #expect(try mount.pki.read("config/acme")["eab_policy"] == "always-required")
    #expect(try mount.send(.read, "acme/directory").0 == 400)
    _ = try mount.pki.write("config/acme", ["enabled": false])
    #expect(try mount.pki.read("acme/directory").status == 404)
  }

  @Test func removesOldOrdersAndAccounts() throws {
    let mount = try ACMEMount()
    _ = try mount.createAccount()
    _ = try mount.post("acme/new-order", #"{"identifiers":[{"type":"dns","value":"a.b"}]}"#)
    let pki = mount.pki
    func tidy() throws -> JSONObject {
      _ = try pki.write("tidy", ["tidy_acme": true, "safety_buffer": "1h", "acme_account_safety_buffer": "24h"])
      _ = pki.method.tidy.wait(atMost: .hangLimit) { $0.isRunning ? nil : $0.state }
      return try pki.read("tidy-status").data?.objectValue ?? [:]
    }
    #expect(try tidy()["acme_orders_deleted_count"] == 0)
    pki.step(.hours(26))
    let second = try tidy()
    #expect(second["acme_orders_deleted_count"] == 1 && second["acme_account_revoked_count"] == 1)
    #expect(try mount.post("acme/orders").0 == 401)
    pki.step(.hours(25))
    #expect(try tidy()["acme_account_deleted_count"] == 1)
    #expect(try pki.storedKeys().filter { $0.contains("/acme/") }.isEmpty)
  }
}

@Suite struct ValidationQueueTests {
  private let now = Timestamp(seconds: 1_800_000_000)

  private func job(_ number: Int) -> ValidationQueue.Job {
    ValidationQueue.Job(account: "a", authorization: String(number), kind: .dns)
  }

  @Test func triesAgainWithGrowingDelays() {
    var queue = ValidationQueue()
    queue.add(job(1), now: now)
    queue.add(job(1), now: now)
    var time = now
    for delay in ValidationQueue.delays {
      #expect(queue.next == time)
      let started = queue.takeDue(time)
      #expect(started == [job(1)] && !queue.isLastAttempt(job(1)))
      queue.retry(job(1), now: time)
      let early = queue.takeDue(time)
      #expect(early.isEmpty)
      time = time + delay
    }
    _ = queue.takeDue(time)
    #expect(queue.isLastAttempt(job(1)))
    queue.finish(job(1))
    #expect(queue.isIdle)
  }

  @Test func limitsChecksAtTheSameTime() {
    var queue = ValidationQueue()
    for number in 0..<40 { queue.add(job(number), now: now) }
    let first = queue.takeDue(now)
    let second = queue.takeDue(now)
    #expect(first.count == ValidationQueue.maxRunning && second.isEmpty && queue.next == nil)
    queue.finish(first[0])
    let third = queue.takeDue(now)
    #expect(third.count == 1)
  }
}
