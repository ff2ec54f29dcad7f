import ACMEFixture
import JSONText
import Primitives
import Testing

@testable import ACME

@Suite struct OrderTests {
  private let now = Timestamp(seconds: 1_800_000_000)

  private func authorization(_ value: String, _ type: String = "dns") throws -> Authorization {
    let identifier = try ACMEIdentifier(json: ["type": .string(type), "value": .string(value)])
    return Authorization(id: value, identifier, now: now, random: .seeded(1))
  }

  @Test func readsIdentifiers() throws {
    let wildcard = try ACMEIdentifier(dns: "*.Example.com")
    #expect(wildcard.value == "example.com" && wildcard.isWildcard && wildcard.name == "*.example.com")
    #expect(try authorization("2001:DB8::0:1", "ip").identifier.value == "2001:db8::1")
    let names = ["", "a b", "*.*.b.c", "a*.b", "-a.b", "a-.b", "a..b", "a.b.", "10.0.0.1", "a_b.c", "ä.de", "a\n.b"]
    for name in names { #expect(throws: ACMEProblem.self, "\(name)") { try ACMEIdentifier(dns: name) } }
    for (type, value) in [("ip", "10.0.0.0/8"), ("ip", "300.1.1.1"), ("email", "a@b.c"), ("ip", "a.b")] {
      #expect(throws: ACMEProblem.self) { try authorization(value, type) }
    }
  }

  @Test func offersFittingChallenges() throws {
    func kinds(_ value: String, _ type: String = "dns") throws -> [Challenge.Kind] {
      try authorization(value, type).challenges.map(\.kind)
    }
    #expect(try kinds("a.b") == [.http, .dns, .tlsALPN])
    #expect(try kinds("*.a.b") == [.dns])
    #expect(try kinds("192.0.2.7", "ip") == [.http])
  }

  @Test func becomesReadyWhenEverythingIsProved() throws {
    var authorizations = [try authorization("a.b"), try authorization("*.a.b")]
    var order = Order(id: "o", authorizations, now: now)
    #expect(order.status(authorizations, at: now) == .pending)
    #expect(throws: ACMEProblem.self) { try order.requireReady(authorizations, at: now) }
    for index in authorizations.indices {
      let starts = try [authorizations[index].accept(.dns, now: now), authorizations[index].accept(.dns, now: now)]
      // A second request does not start a second check.
      #expect(starts == [true, false])
      #expect(order.status(authorizations, at: now) == .pending)
      authorizations[index].finish(.dns, nil, now: now)
    }
    #expect(order.status(authorizations, at: now) == .ready)
    #expect(throws: ACMEProblem.self) { try authorizations[0].accept(.http, now: now) }
    #expect(order.status(authorizations, at: now + .hours(25)) == .invalid)
    order.finish(certificate: "01", expires: now + .hours(99))
    #expect(order.status(authorizations, at: now + .hours(25)) == .valid)
    #expect(order.status([], at: now) == .valid)
    #expect(Order(record: .object(order.record)) == order)
  }

  @Test func endsWithAWrongProof() throws {
    var authorization = try authorization("a.b")
    // Nobody asked for this check.
    authorization.finish(.http, nil, now: now)
    #expect(authorization.status(at: now) == .pending)
    _ = try authorization.accept(.http, now: now)
    authorization.finish(.http, ACMEProblem(.dns, "no such name"), now: now)
    #expect(authorization.status(at: now) == .invalid)
    #expect(authorization.challenge(.http)?.problem == ACMEProblem(.dns, "no such name"))
    #expect(Order(id: "o", [authorization], now: now).status([authorization], at: now) == .invalid)
    #expect(Authorization(record: .object(authorization.record)) == authorization)
    #expect(throws: ACMEProblem.self) { try authorization.accept(.dns, now: now) }
  }

  @Test func expires() throws {
    var authorization = try authorization("a.b")
    #expect(authorization.status(at: now + .hours(24)) == .expired)
    #expect(throws: ACMEProblem.self) { try authorization.accept(.dns, now: now + .hours(24)) }
    #expect(throws: ACMEProblem.self) {
      var wildcard = try self.authorization("*.a.b")
      _ = try wildcard.accept(.http, now: now)
    }
  }

  @Test func changesAccounts() throws {
    var account = Account(
      id: "a", key: try AccountKey(jwk: TestClient().jwk), directory: "acme/", binding: nil, now: now)
    try account.update(["contact": ["mailto:a@b.c"]], now: now)
    try account.update([:], now: now)
    #expect(account.contacts == ["mailto:a@b.c"])
    for payload: JSONValue in [["contact": "x"], ["contact": [1]], ["contact": ["x"]], ["status": "revoked"]] {
      #expect(throws: ACMEProblem.self) { try account.update(payload, now: now) }
    }
    try account.update(["status": "deactivated"], now: now)
    let read = try #require(Account(record: .object(account.record)))
    #expect(read.status == .deactivated && read.closed == now && read.contacts == account.contacts)
    #expect(read.key.thumbprint == account.key.thumbprint)
  }
}
