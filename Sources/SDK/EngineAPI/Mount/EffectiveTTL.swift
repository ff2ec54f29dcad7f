package import Primitives

/// The TTL of a token or lease: the requested one, capped by the limits.
package struct EffectiveTTL: Sendable, Equatable {
  package var ttl: TimeSpan
  package var warnings: [String]

  /// In all limits, zero means no limit.
  package struct Limits: Sendable, Equatable {
    /// The mount's value, or the system's if the mount has none.
    package var defaultTTL: TimeSpan
    package var maxTTL: TimeSpan
    /// The limit of the auth method. For periodic tokens it limits each period, not the total lifetime.
    package var methodMaxTTL: TimeSpan = .zero
    /// Counts from the creation. Applies to periodic tokens, too.
    package var explicitMaxTTL: TimeSpan = .zero
    package var period: TimeSpan = .zero

    package init(defaultTTL: TimeSpan, maxTTL: TimeSpan) {
      self.defaultTTL = defaultTTL
      self.maxTTL = maxTTL
    }

    /// For all but periodic tokens.
    fileprivate var lifetime: TimeSpan {
      [methodMaxTTL, explicitMaxTTL].filter { $0 > .zero }.reduce(maxTTL, min)
    }
  }

  /// When a renewal at `now` ends. The TTL has whole seconds, so it alone could pass the maximum by a fraction.
  package func end(at now: Timestamp, issued: Timestamp, within limits: Limits) -> Timestamp {
    let lifetime = limits.period > .zero ? limits.explicitMaxTTL : limits.lifetime
    return lifetime > .zero ? min(now + ttl, issued + lifetime) : now + ttl
  }

  /// The TTL from now on for a token or lease that was issued `age` ago. Nil if it has reached its maximum lifetime.
  package static func granted(_ requested: TimeSpan, within limits: Limits, age: TimeSpan) -> EffectiveTTL? {
    // Use whole seconds. Otherwise each renewal would be a fraction of a second below its limit and add a warning.
    let age = TimeSpan.seconds(max(0, age.seconds))
    if limits.period > .zero { return periodic(limits, age: age) }

    let wanted = requested > .zero ? requested : limits.defaultTTL
    let left = TimeSpan(nanoseconds: limits.lifetime.nanoseconds &- age.nanoseconds)
    if left <= .zero { return nil }
    if wanted <= left { return EffectiveTTL(ttl: wanted, warnings: []) }
    return EffectiveTTL(
      ttl: left,
      warnings: [
        "TTL of \"\(brief(wanted))\" exceeded the effective max_ttl of \"\(brief(left))\"; TTL value is capped accordingly"
      ])
  }

  private static func periodic(_ limits: Limits, age: TimeSpan) -> EffectiveTTL? {
    var longest = limits.maxTTL
    if limits.methodMaxTTL > .zero { longest = min(longest, limits.methodMaxTTL) }
    if limits.explicitMaxTTL > .zero {
      let left = TimeSpan(nanoseconds: limits.explicitMaxTTL.nanoseconds &- age.nanoseconds)
      if left <= .zero { return nil }
      longest = min(longest, left)
    }
    if limits.period <= longest { return EffectiveTTL(ttl: limits.period, warnings: []) }
    return EffectiveTTL(
      ttl: longest,
      warnings: [
        "period of \"\(brief(limits.period))\" exceeded the effective max_ttl of \"\(brief(longest))\"; "
          + "period value is capped accordingly"
      ])
  }

  /// Go's notation without trailing zeros: `2h`, `1h30m`.
  package static func brief(_ span: TimeSpan) -> String {
    var text = span.goDescription
    if text.hasSuffix("m0s") { text.removeLast(2) }
    if text.hasSuffix("h0m") { text.removeLast(2) }
    return text
  }
}
