import Testing

@testable import Kernel

private func rule(_ name: String, _ mount: String, _ maximum: Int64, role: String = "", suffix: String = "")
  -> LeaseCount
{
  var rule = LeaseCount(name: name, path: mount + suffix, maxLeases: maximum)
  rule.mount = mount
  rule.role = role
  rule.suffix = suffix
  return rule
}

private func origin(_ mount: String, _ rest: String = "login", role: String = "") -> LeaseTally.Origin {
  LeaseTally.Origin(namespace: .root, mount: mount, rest: rest, role: role)
}

struct LeaseTallyTests {
  @Test func reservationsAndLeasesCount() {
    var tally = LeaseTally([rule("a", "auth/a/", 2)])
    tally.add(1, at: origin("auth/a/"))
    var verdicts = [
      tally.reserve(origin("auth/a/")), tally.reserve(origin("auth/a/")), tally.reserve(origin("auth/b/")),
    ]
    #expect(verdicts == [.reserved("a"), .full, .free])
    // The reservation ended without a lease, so its capacity is available again.
    tally.settle("a")
    verdicts = [tally.reserve(origin("auth/a/"))]
    tally.settle("a")
    tally.add(2, at: origin("auth/a/"))
    verdicts.append(tally.reserve(origin("auth/a/")))
    tally.remove(1)
    verdicts.append(tally.reserve(origin("auth/a/")))
    #expect(verdicts == [.reserved("a"), .full, .reserved("a")])
    #expect(tally.count("a") == 1)
    #expect(tally.count("b") == nil)
  }

  @Test func repeatedChangesCountOnce() {
    var tally = LeaseTally([rule("a", "auth/a/", 2)])
    for _ in 0..<3 { tally.add(7, at: origin("auth/a/")) }
    #expect(tally.count("a") == 1)
    for _ in 0..<3 { tally.remove(7) }
    tally.settle("a")
    #expect(tally.count("a") == 0)
  }

  @Test func maxSpecificQuotaApplies() {
    var tally = LeaseTally([
      rule("all", "", 9), rule("mount", "auth/a/", 9), rule("role", "auth/a/", 9, role: "r"),
      rule("path", "auth/a/", 9, suffix: "log*"),
    ])
    for (lease, origin) in [
      origin("x/"), origin("auth/a/", "create"), origin("auth/a/", "create", role: "r"), origin("auth/a/", role: "r"),
    ].enumerated() { tally.add(UInt64(lease), at: origin) }
    #expect(["all", "mount", "role", "path"].map { tally.count($0) } == [1, 1, 1, 1])
    #expect(tally.rules.map(\.name) == ["all", "mount", "path", "role"])
  }

  @Test func newTallyAppliesConcurrentChanges() {
    var tally = LeaseTally([rule("a", "auth/a/", 1)])
    let reserved = tally.reserve(origin("auth/a/"))
    #expect(reserved == .reserved("a"))
    var next = LeaseTally([rule("a", "auth/a/", 4)])
    for lease: UInt64 in 1...2 { next.add(lease, at: origin("auth/a/")) }
    var changes = LeaseTally.Changes(deleted: [1, 4])
    for lease: UInt64 in 2...4 { changes.made.append((lease, origin("auth/a/"))) }
    next.inherit(tally, changes)
    #expect(next.count("a") == 2)
    let verdicts = [next.reserve(origin("auth/a/")), next.reserve(origin("auth/a/"))]
    #expect(verdicts == [.reserved("a"), .full])
  }

  @Test func recordsAreDecoded() throws {
    var made = rule("a", "auth/a/", 5, role: "r")
    made.isInheritable = true
    #expect((try? LeaseCount(encoded: made.encoded)) == made)
    #expect(made.shown(counter: 3)["counter"] == 3)
    #expect(made.shown(counter: 3)["mount"] == nil)
  }
}
