import Primitives
import Testing

@testable import UserLockout

private let start = Timestamp(seconds: 1_700_000_000)

/// A lockout with a clock that tests set.
private struct LockoutFixture {
  var lockout = UserLockout()
  var now = start
  var rule = LockoutRule()

  static func user(_ name: String) -> LoginUser { LoginUser(mountAccessor: "auth_userpass_1", name: name) }

  @discardableResult
  mutating func fail(_ name: String, times: Int = 1) -> Timestamp? {
    var end: Timestamp?
    for _ in 0..<times { end = lockout.failed(Self.user(name), by: rule, now: now) }
    return end
  }

  func isLocked(_ name: String) -> Bool { lockout.isLocked(Self.user(name), by: rule, now: now) }
}

struct UserLockoutTests {
  @Test func theFifthFailureLocks() {
    var fixture = LockoutFixture()
    #expect(fixture.fail("ann", times: 4) == nil)
    #expect(!fixture.isLocked("ann"))
    #expect(fixture.fail("ann") == start + .minutes(15))
    #expect(fixture.isLocked("ann"))
    #expect(!fixture.isLocked("bob"))
    #expect(fixture.lockout.locked(now: fixture.now) == [LockoutFixture.user("ann")])
  }

  @Test func anExpiredLockResetsTheCount() {
    var fixture = LockoutFixture()
    fixture.fail("ann", times: 5)
    fixture.now = start + .minutes(15) - .seconds(1)
    #expect(fixture.isLocked("ann"))
    // Login attempts during the lockout do not extend it.
    #expect(fixture.fail("ann", times: 10) == nil)
    fixture.now = start + .minutes(15)
    #expect(!fixture.isLocked("ann"))
    #expect(fixture.lockout.locked(now: fixture.now).isEmpty)
    #expect(fixture.fail("ann", times: 4) == nil)
    #expect(fixture.fail("ann") != nil)
  }

  @Test func theCountResetsAfterATimeWithoutFailures() {
    var fixture = LockoutFixture()
    fixture.fail("ann", times: 4)
    fixture.now = start + .minutes(15)
    #expect(fixture.fail("ann", times: 4) == nil)
    fixture.now = start + .minutes(29)
    #expect(fixture.fail("ann") != nil)
  }

  @Test func unlockingResetsTheCount() {
    var fixture = LockoutFixture()
    fixture.fail("ann", times: 4)
    let unlocked1 = fixture.lockout.unlock(LockoutFixture.user("ann"))
    #expect(!unlocked1)
    #expect(fixture.fail("ann", times: 4) == nil)
    fixture.fail("ann")
    let unlocked2 = fixture.lockout.unlock(LockoutFixture.user("ann"))
    #expect(unlocked2)
    #expect(!fixture.isLocked("ann"))
  }

  @Test func aDisabledRuleLocksNoUsers() {
    var fixture = LockoutFixture()
    fixture.fail("ann", times: 5)
    fixture.rule.isDisabled = true
    #expect(!fixture.isLocked("ann"))
    #expect(fixture.fail("bob", times: 100) == nil)
    #expect(fixture.lockout.count == 1)
  }

  @Test func unknownNamesCannotExceedTheLimit() {
    var fixture = LockoutFixture()
    fixture.lockout = UserLockout(limit: 100)
    fixture.fail("locked", times: 5)
    for number in 0..<1000 {
      fixture.now = fixture.now + .milliseconds(1)
      fixture.fail("made-up-\(number)")
      #expect(fixture.lockout.count <= 100)
    }
    #expect(fixture.isLocked("locked"))
  }

  @Test func storedLocksAreRestored() {
    var fixture = LockoutFixture()
    fixture.lockout.restore(LockoutFixture.user("ann"), until: start + .minutes(3))
    #expect(fixture.isLocked("ann"))
    fixture.now = start + .minutes(3)
    #expect(!fixture.isLocked("ann"))
  }
}
