import EngineAPI
import JSONText
import Primitives
import StorageAPI
import Testing

@testable import Tokens

private let envelope = JSONText(trusted: Array(#"{"request_id":"1","data":{"n":1.50,"t":"<\"é"}}"#.utf8))

private func wrap(_ f: Fixture, ttl: TimeSpan = .minutes(2), status: Int = 200) throws -> WrapInfo {
  try f.wrapping.wrap(
    UnwrappedResponse(body: envelope.bytes, status: status), in: .root, path: "secret/data/shop", ttl: ttl,
    asJWT: false,
    wrappedAccessor: "", now: f.clock.now)
}

@Test func unwrapsAResponseOnce() throws {
  var f = try Fixture()
  let info = try wrap(f, status: 404)
  f.restart()
  let entry = try #require(try f.entry(info.token))
  #expect(entry.policies == ["response-wrapping"] && entry.numberOfUses == 1 && entry.orphan && !entry.renewable)
  #expect(entry.explicitMaxTTL == .minutes(2) && entry.displayName.isEmpty && entry.path == "secret/data/shop")
  #expect(try f.wrapping.lookup(info.token, now: f.clock.now)["creation_ttl"] == 120)
  let response = try f.wrapping.unwrap(info.token, caller: nil, now: f.clock.now)
  #expect(response.body == envelope.bytes && response.contentType == nil && response.status == 404)
  #expect(throws: Wrapping.invalidToken) { try f.wrapping.unwrap(info.token, caller: nil, now: f.clock.now) }
  #expect(throws: Wrapping.invalidToken) { try f.wrapping.lookup(info.token, now: f.clock.now) }
  #expect(try f.store.keys("logical/").isEmpty && f.rootTokens.accessors().count == 1)
}

@Test func saysWhoWrappedAResponseAndWhenItWasOpened() throws {
  let f = try Fixture()
  let wrapping = f.wrapping
  let made = try wrapping.wrap(
    UnwrappedResponse(body: envelope.bytes, status: 200), in: .root, path: "sys/wrapping/wrap", ttl: .minutes(2),
    asJWT: false,
    wrappedAccessor: "", creator: "ldap-ann", now: f.clock.now)
  let info = try wrapping.rewrap(made.token, ttl: nil, asJWT: false, now: f.clock.now)
  #expect(try wrapping.lookup(info.token, now: f.clock.now)["created_by"] == "ldap-ann")
  #expect(try wrapping.lookup(try wrap(f).token, now: f.clock.now)["created_by"] == nil)
  #expect(wrapping.lookupError(info.token, now: f.clock.now).data == nil)
  f.clock.advance(.seconds(30))
  let opened = f.clock.now
  _ = try wrapping.unwrap(info.token, caller: nil, now: opened)
  f.clock.advance(.seconds(30))
  let error = wrapping.lookupError(info.token, now: f.clock.now)
  #expect(error.messages == Wrapping.invalidToken.messages)
  #expect(try error.data?.parsed() == ["opened_time": .string(opened.rfc3339)])
  f.clock.advance(.minutes(2))
  #expect(wrapping.lookupError(info.token, now: f.clock.now).data == nil)
}

@Test func forgetsOpeningsWhenThereAreTooMany() {
  var opened = OpenedResponses(limit: 2)
  let start = Timestamp(seconds: 100)
  opened.record("a", now: start, end: start + .seconds(1))
  opened.record("b", now: start, end: start + .seconds(9))
  opened.record("c", now: start + .seconds(2), end: start + .seconds(9))
  #expect(opened.time("a", now: start) == nil)
  #expect(opened.time("b", now: start) == start)
  #expect(opened.time("c", now: start + .seconds(3)) == start + .seconds(2))
}

@Test func unwrapsRawResponses() throws {
  let f = try Fixture()
  let certificate: [UInt8] = [0x30, 0, 0xFF, 10]
  let info = try f.wrapping.wrap(
    UnwrappedResponse(body: certificate, contentType: "application/pkix-cert", status: 200), in: .root, path: "pki/ca",
    ttl: .minutes(1), asJWT: false, wrappedAccessor: "", now: f.clock.now)
  let moved = try f.wrapping.rewrap(info.token, ttl: nil, asJWT: false, now: f.clock.now)
  let response = try f.wrapping.unwrap(moved.token, caller: nil, now: f.clock.now)
  #expect(response.body == certificate && response.contentType == "application/pkix-cert" && response.status == 200)
}

@Test func onlyOneOfSeveralCallersUnwraps() throws {
  let f = try Fixture()
  let wrapping = f.wrapping
  let now = f.clock.now
  for _ in 0..<20 {
    let info = try wrap(f)
    let responses = Locked(0)
    concurrently(4) { _ in
      if (try? wrapping.unwrap(info.token, caller: nil, now: now)) != nil { responses.withLock { $0 += 1 } }
    }
    #expect(responses.withLock { $0 } == 1)
  }
}

@Test func wrappingTokenCanUnwrapItself() throws {
  let f = try Fixture()
  let info = try wrap(f)
  let caller = try #require(try f.entry(info.token))
  #expect(try f.wrapping.admit(field: nil, callerToken: info.token, now: f.clock.now) == info.token)
  #expect(try f.tokens.spendUse(caller) == true)
  #expect(try f.wrapping.unwrap(info.token, caller: caller, now: f.clock.now).body == envelope.bytes)
  f.tokens.revokeLater(caller)
  #expect(throws: Wrapping.invalidToken) { try f.wrapping.unwrap(info.token, caller: caller, now: f.clock.now) }
}

@Test func rewrappingMovesTheResponse() throws {
  let f = try Fixture()
  let old = try wrap(f)
  f.clock.advance(.minutes(1))
  let new = try f.wrapping.rewrap(old.token, ttl: nil, asJWT: false, now: f.clock.now)
  #expect(new.creationPath == "secret/data/shop" && new.ttl == .minutes(2) && new.token != old.token)
  #expect(throws: Wrapping.invalidToken) { try f.wrapping.unwrap(old.token, caller: nil, now: f.clock.now) }
  f.clock.advance(.seconds(90))
  #expect(try f.wrapping.unwrap(new.token, caller: nil, now: f.clock.now).body == envelope.bytes)
}

@Test func invalidWrappingTokensAreRefused() throws {
  let f = try Fixture()
  let ordinary = try f.make(f.root)
  let info = try wrap(f, ttl: .seconds(1))
  func admit(_ field: JSONValue?, _ caller: String) throws -> String {
    try f.wrapping.admit(field: field, callerToken: caller, now: f.clock.now)
  }
  #expect(throws: EngineError.denied("error validating wrapping token: token is empty")) { try admit(nil, "") }
  #expect(throws: EngineError.denied("error validating wrapping token: empty token in request body")) {
    try admit("", f.root)
  }
  #expect(throws: Wrapping.invalidToken) { try admit(.string(ordinary.text), f.root) }
  #expect(throws: Wrapping.invalidToken) { try admit("hvs.nobody", f.root) }
  #expect(throws: Wrapping.invalidToken) { try f.wrapping.unwrap(ordinary.text, caller: nil, now: f.clock.now) }
  #expect(try admit(.string(info.token), f.root) == info.token)
  f.clock.advance(.seconds(1))
  #expect(throws: Wrapping.invalidToken) { try admit(.string(info.token), f.root) }
}
