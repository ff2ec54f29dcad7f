import Primitives
import Testing

@testable import PKIEngine

private func rules(_ domains: [String] = [], _ change: (inout DomainRules) -> Void = { _ in }) -> DomainRules {
  var rules = DomainRules()
  rules.domains = domains
  change(&rules)
  return rules
}

@Test func subdomainsIncludeWildcardsButNotTheDomain() {
  let rules = rules(["example.com"]) { $0.allowsSubdomains = true }
  let allowed = [
    "a.example.com", "a.b.example.com", "*.example.com", "*.a.example.com", "a*.example.com", "ops@a.example.com",
    "localhost", "a.localhost", "bücher.example.com",
  ]
  for name in allowed { #expect(rules.allows(name), "\(name)") }
  let refused = [
    "example.com", "badexample.com", "*", "*.*", "*.com", "*.*.example.com", "a.*.example.com", "**.example.com",
    "ops@example.com", "ops@*.example.com", "a@b@a.example.com", "a_b.example.com", "-a.example.com",
    "a.example.com.", "a b.example.com", ".example.com", "a..example.com", "",
  ]
  for name in refused { #expect(!rules.allows(name), "\(name)") }
}

@Test func globsMatchTheWholeName() {
  let rules = rules(["shop-*.example.com", "*.svc"]) { $0.allowsGlobs = true }
  for name in ["shop-1.example.com", "SHOP-1.example.com", "a.svc", "*.svc"] { #expect(rules.allows(name), "\(name)") }
  for name in ["shop.example.com", "a.svc.cluster.local", "shop-*.example.com"] {
    #expect(!rules.allows(name), "\(name)")
  }
}

/// Decides by labels instead of texts, and lists what is allowed instead of what is refused.
private func isAllowedByTheModel(_ name: String, _ rules: DomainRules) -> Bool {
  let sides = name.split(separator: "@", omittingEmptySubsequences: false).map { String($0) }
  if sides.count > 2 { return false }
  var labels = (sides.last ?? "").split(separator: ".", omittingEmptySubsequences: false).map { String($0) }
  let stars = name.unicodeScalars.count { $0 == "*" }
  if stars > 1 || (stars == 1 && (sides.count == 2 || !labels[0].unicodeScalars.contains("*"))) { return false }
  if stars == 1 && !rules.allowsWildcards { return false }
  let first = stars == 1 ? labels.removeFirst() : ""
  if rules.enforcesHostNames {
    var parts = labels
    // A name can end with a dot, and only an address or a wildcard can lack everything else.
    if parts.last == "", parts.count > 1 || stars == 1 || sides.count == 2 { parts.removeLast() }
    parts += first.unicodeScalars.split(separator: "*").map { String($0) }
    if !parts.allSatisfy({ !$0.isEmpty && $0.first != "-" && $0.last != "-" && !$0.contains("_") }) { return false }
  }
  func isBelow(_ domain: String) -> Bool {
    let parent = domain.split(separator: ".", omittingEmptySubsequences: false).map { String($0) }
    return labels.count > parent.count && Array(labels.suffix(parent.count)) == parent
  }
  if rules.allowsAnyName { return true }
  for local in ["localhost", "localdomain"] where rules.allowsLocalhost {
    if labels == [local] || (rules.allowsSubdomains && isBelow(local)) { return true }
  }
  return rules.domains.contains { domain in
    let isSame = name == domain || (sides.count == 2 && sides[1] == domain)
    let isParent = stars == 1 && labels.joined(separator: ".") == domain
    return (rules.allowsBareDomains && isSame) || (rules.allowsSubdomains && (isBelow(domain) || isParent))
  }
}

@Test func domainRulesAgreeWithASimpleModel() {
  let random = RandomSource.seeded(7)
  func pick<T>(_ values: [T]) -> T { values[Int(random.below(UInt64(values.count)))] }
  func flip() -> Bool { random.below(2) == 0 }
  let pieces = ["a", "b", "a", "b", ".", ".", ".", "*", "@", "-", "_", "localhost"]
  var allowed = 0
  for _ in 0..<20_000 {
    let name = (0...random.below(6)).map { _ in pick(pieces) }.joined()
    let rules = rules([pick(["a", "b.a", "a.b", "*.a", "b@a", "localhost"])]) {
      $0.allowsAnyName = random.below(8) == 0
      $0.allowsBareDomains = flip()
      $0.allowsSubdomains = flip()
      $0.allowsWildcards = flip()
      $0.allowsLocalhost = flip()
      $0.enforcesHostNames = flip()
    }
    let expected = isAllowedByTheModel(name, rules)
    #expect(rules.allows(name) == expected, "\(name) \(rules)")
    if expected { allowed += 1 }
  }
  #expect(allowed > 500)
}

@Test func internationalNamesBecomeASCII() throws {
  #expect(try HostName.ascii("bücher.example.com") == "xn--bcher-kva.example.com")
  #expect(try HostName.ascii("日本.example.com.") == "xn--wgv71a.example.com.")
  #expect(try HostName.ascii("ÄÖÜ-äöü.de") == "xn----5da8cya5b4gub.de")
  for name in ["", ".", "a..b", ".a", String(repeating: "a", count: 64), String(repeating: "ü", count: 60)] {
    #expect(throws: HostName.Invalid.self, "\(name)") { try HostName.ascii(name) }
  }
}
