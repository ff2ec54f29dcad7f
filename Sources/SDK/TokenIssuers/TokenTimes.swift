package import EngineAPI
package import JSONText
package import Primitives

/// How much a token's times may deviate. In each setting, zero means the default, and a negative value means none.
package struct Leeways: Sendable, Equatable {
  /// The lifetime of tokens without an expiration time.
  package var expiration: TimeSpan = .zero
  /// How long before its expiration time a token is valid that names no other time.
  package var notBefore: TimeSpan = .zero
  /// The difference between the clocks of the issuer and of this server.
  package var clockSkew: TimeSpan = .zero

  package init(
    expiration: TimeSpan = .zero, notBefore: TimeSpan = .zero, clockSkew: TimeSpan = .zero
  ) {
    self.expiration = expiration
    self.notBefore = notBefore
    self.clockSkew = clockSkew
  }

  package static func effective(_ setting: TimeSpan, default fallback: TimeSpan) -> TimeSpan {
    setting == .zero ? fallback : max(.zero, setting)
  }
}

/// The times of a token (RFC 7519, sections 4.1.4 to 4.1.6).
package struct TokenTimes: Sendable, Equatable {
  private let issued: Timestamp?
  private let notBefore: Timestamp?
  package let expiration: Timestamp?

  package init(_ claims: JSONObject) throws(EngineError) {
    issued = try Self.time("iat", in: claims)
    notBefore = try Self.time("nbf", in: claims)
    expiration = try Self.time("exp", in: claims)
  }

  /// Seconds, possibly with a fraction. Zero counts as missing.
  package static func time(_ name: String, in claims: JSONObject) throws(EngineError) -> Timestamp? {
    guard let value = claims[name], !value.isNull else { return nil }
    guard let number = value.numberValue, let seconds = number.int64 ?? Coercion.whole(number.double) else {
      throw .invalid("the claim \"\(name)\" is not a time in seconds")
    }
    return seconds == 0 ? nil : Timestamp(seconds: seconds)
  }

  package func check(now: Timestamp, _ leeways: Leeways) throws(EngineError) {
    let skew = Leeways.effective(leeways.clockSkew, default: .seconds(60))
    let start: Timestamp
    let end: Timestamp
    switch (notBefore ?? issued, expiration) {
    case (nil, nil):
      throw .invalid("no issued at (iat), not before (nbf), or expiration time (exp) claims in token")
    case (let begin?, let expiration):
      start = begin
      let latest = max(begin, issued ?? begin)
      end = expiration ?? latest + Leeways.effective(leeways.expiration, default: .seconds(150))
    case (nil, let expiration?):
      start = expiration - Leeways.effective(leeways.notBefore, default: .seconds(150))
      end = expiration
    }
    if now + skew < start { throw .invalid("invalid not before (nbf) claim: token not yet valid") }
    if now - skew > end { throw .invalid("invalid expiration time (exp) claim: token is expired") }
    if let issued, now + skew < issued {
      throw .invalid("invalid issued at (iat) claim: token issued in the future")
    }
  }
}
