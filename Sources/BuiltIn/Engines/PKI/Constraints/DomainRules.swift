internal import Primitives

/// Decides for which host names and email addresses a role allows certificates.
struct DomainRules: Sendable, Equatable {
  /// Domains, email addresses, or patterns with `*`.
  var domains: [String] = []
  /// Names that are allowed whatever the other rules are.
  var exactNames: [String] = []
  var allowsAnyName = false
  var allowsBareDomains = false
  var allowsSubdomains = false
  var allowsGlobs = false
  var allowsWildcards = true
  var allowsLocalhost = true
  var enforcesHostNames = true

  private static let localNames = ["localhost", "localdomain"]

  func allows(_ text: String) -> Bool {
    guard let name = RequestedName(text), !name.isWildcard || allowsWildcards else { return false }
    if enforcesHostNames, !name.hasHostName { return false }
    if allowsAnyName || exactNames.contains(where: { !$0.isEmpty && $0 == text }) { return true }
    if allowsLocalhost, Self.localNames.contains(where: { isLocal(name, $0) }) { return true }
    return domains.contains { !$0.isEmpty && allows(name, below: $0) }
  }

  private func isLocal(_ name: RequestedName, _ local: String) -> Bool {
    name.base == local || (allowsSubdomains && name.base.hasSuffix("." + local))
  }

  private func allows(_ name: RequestedName, below domain: String) -> Bool {
    if allowsBareDomains {
      if Self.areSame(name.text[...], domain) || (name.isEmail && Self.areSame(name.base, domain)) { return true }
    }
    if allowsSubdomains {
      // The parent of a wildcard is enough, because the wildcard itself only matches names below it.
      if name.isWildcard, name.base == domain { return true }
      if name.base.hasSuffix("." + domain) { return true }
    }
    return allowsGlobs && domain.contains("*") && Glob.matches(domain.lowercased(), name.text.lowercased())
  }

  /// Host names ignore the case of ASCII letters.
  private static func areSame(_ a: Substring, _ b: String) -> Bool { a.lowercased() == b.lowercased() }
}

/// A host name or email address, as far as roles distinguish them.
private struct RequestedName {
  let text: String
  let isEmail: Bool
  let isWildcard: Bool
  /// The domain of an email address, the parent of a wildcard, or the whole name.
  let base: Substring
  /// Whether the name has the form that its kind requires.
  let hasHostName: Bool

  /// Nil if the name has several `@`, or a `*` where no certificate can have one.
  init?(_ text: String) {
    self.text = text
    let parts = text.split(separator: "@", omittingEmptySubsequences: false)
    guard parts.count <= 2, let last = parts.last else { return nil }
    isEmail = parts.count == 2
    if text.contains("*") {
      guard !isEmail, let wildcard = Wildcard(text) else { return nil }
      isWildcard = true
      base = wildcard.parent
      hasHostName = wildcard.hasValidLabel && (base.isEmpty || Self.isHostName(base))
    } else {
      isWildcard = false
      base = last
      hasHostName = (isEmail && last.isEmpty) || Self.isHostName(last)
    }
  }

  private static func isHostName(_ name: Substring) -> Bool {
    guard let ascii = try? HostName.ascii(String(name)) else { return false }
    return HostName.isValid(ascii)
  }
}
