import Primitives
import Testing

@testable import ClusterNode

struct PeerContactsTests {
  private let second: UInt64 = 1_000_000_000

  @Test func aClockCountsWhileItsNodeIsInContact() {
    var contacts = PeerContacts()
    contacts.note(Timestamp(seconds: 100), of: 1, uptime: second)
    #expect(contacts.clock(of: 1, uptime: 3 * second) == Timestamp(seconds: 102))
    #expect(contacts.clock(of: 1, uptime: 7 * second) == nil && contacts.clock(of: 2, uptime: second) == nil)
  }

  @Test func eachCauseIsNewOnce() {
    var contacts = PeerContacts()
    let outcomes: [String?] = [nil, "refused", "refused", "timeout", "timeout", nil, nil]
    let changes = outcomes.map { contacts.note(failure: $0, of: 1, uptime: second) }
    #expect(changes == [false, true, false, true, false, true, false])
  }

  @Test func onlyLastingAndRecentFailuresAreProblems() {
    var contacts = PeerContacts()
    _ = contacts.note(failure: "refused", of: 1, uptime: second)
    #expect(contacts.failure(of: 1, uptime: 10 * second) == nil)
    _ = contacts.note(failure: "timeout", of: 1, uptime: 10 * second)
    #expect(contacts.failure(of: 1, uptime: 11 * second) == "timeout")
    #expect(contacts.failure(of: 1, uptime: 60 * second) == nil)
  }
}
