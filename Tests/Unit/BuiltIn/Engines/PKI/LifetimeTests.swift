import EngineAPI
import Primitives
import Testing

@testable import PKIEngine

private let now = Timestamp(rfc3339: "2030-01-01T00:00:00Z")!

private func lifetime(
  ttl: TimeSpan = .zero, until: String = "", limits: Lifetime.Limits = .init(defaultTTL: .hours(1), maxTTL: .hours(5))
) throws -> Lifetime {
  try Lifetime(.init(ttl: ttl, notAfter: until), limits, now: now)
}

@Test func theMaximumShortensTheLifetimeWithAWarning() throws {
  let usual = try lifetime()
  #expect(usual == Lifetime(notBefore: now - .seconds(30), notAfter: DateTime(now + .hours(1))))
  let long = try lifetime(ttl: .hours(6))
  #expect(long.notAfter.timestamp == now + .hours(5))
  #expect(long.warnings.first == "TTL \"6h0m0s\" is longer than permitted maxTTL \"5h0m0s\", so maxTTL is being used")
}

@Test func theFixedEndOfAnAuthorityMayExceedTheMaximum() throws {
  #expect(try lifetime(until: "2031-01-01T00:00:00Z").notAfter.timestamp == Timestamp(rfc3339: "2031-01-01T00:00:00Z"))
  #expect(throws: EngineError.self) { try lifetime(ttl: .hours(1), until: "2031-01-01T00:00:00Z") }
  #expect(throws: EngineError.self) { try lifetime(until: "2029-01-01T00:00:00Z") }
  #expect(throws: EngineError.self) { try lifetime(until: "next year") }
}

@Test func requestsCanOnlyShortenAFixedEndOfTheRole() throws {
  var limits = Lifetime.Limits(defaultTTL: .hours(1), maxTTL: .hours(5))
  limits.notAfter = "2032-01-01T00:00:00Z"
  for end in ["", "2033-01-01T00:00:00Z"] {
    #expect(try lifetime(until: end, limits: limits).notAfter.timestamp == Timestamp(rfc3339: "2032-01-01T00:00:00Z"))
  }
  let earlier = "2031-01-01T00:00:00Z"
  #expect(try lifetime(until: earlier, limits: limits).notAfter.timestamp == Timestamp(rfc3339: earlier))
  #expect(throws: EngineError.self) { try lifetime(ttl: .hours(2), limits: limits) }
}

@Test func theIssuerDecidesAboutCertificatesThatOutliveIt() throws {
  let issuer = Lifetime(notBefore: now - .hours(1), notAfter: DateTime(now + .minutes(30)))
  for behavior in [LeafNotAfterBehavior.err, .alwaysEnforceErr] {
    var long = try lifetime()
    #expect(throws: EngineError.self) { try long.fit(issuer, behavior, now: now) }
  }
  var truncated = try lifetime()
  try truncated.fit(issuer, .truncate, now: now)
  #expect(truncated.notAfter == issuer.notAfter)
  var permitted = try lifetime()
  try permitted.fit(issuer, .permit, now: now)
  #expect(permitted.notAfter.timestamp == now + .hours(1))
  var early = try lifetime()
  #expect(throws: EngineError.self) {
    try early.fit(Lifetime(notBefore: now, notAfter: DateTime(now + .hours(9))), .permit, now: now)
  }
}

@Test func anExpiredIssuerSignsNothing() throws {
  let issuer = Lifetime(notBefore: now - .hours(2), notAfter: DateTime(now - .seconds(1)))
  for behavior in [LeafNotAfterBehavior.truncate, .permit] {
    var leaf = try lifetime()
    #expect(throws: EngineError.self) { try leaf.fit(issuer, behavior, now: now) }
  }
}
