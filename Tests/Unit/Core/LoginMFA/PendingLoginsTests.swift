import Primitives
import Testing

@testable import LoginMFA

private let start = Timestamp(seconds: 1_700_000_000)

struct PendingLoginsTests {
  @Test func aLoginIsTakenOnce() {
    var pending = PendingLogins<Int>()
    let isAdded = pending.add(7, id: "a", entityID: "e", now: start)
    #expect(isAdded)
    let first = pending.take("a", now: start)
    let second = pending.take("a", now: start)
    let other = pending.take("b", now: start)
    #expect(first?.login == 7)
    #expect(second == nil && other == nil)
    #expect(pending.count == 0)
  }

  @Test func aLoginExpires() {
    var pending = PendingLogins<Int>()
    _ = pending.add(1, id: "a", entityID: "e", now: start)
    _ = pending.add(2, id: "b", entityID: "e", now: start + .seconds(1))
    let expired = pending.take("a", now: start + .minutes(5))
    let valid = pending.take("b", now: start + .minutes(5))
    #expect(expired == nil)
    #expect(valid?.login == 2)
  }

  @Test func puttingALoginBackDoesNotExtendIt() {
    var pending = PendingLogins<Int>()
    _ = pending.add(1, id: "a", entityID: "e", now: start)
    for second in 1..<300 {
      guard let entry = pending.take("a", now: start + .seconds(Int64(second))) else {
        Issue.record("expired after \(second) s")
        return
      }
      pending.putBack(entry, now: start + .seconds(Int64(second)))
    }
    let late = pending.take("a", now: start + .minutes(5))
    #expect(late == nil)
    #expect(pending.count == 0)
  }

  @Test func anExpiredLoginIsNotPutBack() {
    var pending = PendingLogins<Int>()
    _ = pending.add(1, id: "a", entityID: "e", now: start)
    if let entry = pending.take("a", now: start + .seconds(299)) { pending.putBack(entry, now: start + .minutes(5)) }
    #expect(pending.count == 0)
  }

  @Test func aNewLoginReplacesTheEntitysOldest() {
    var pending = PendingLogins<Int>(limit: 10, limitPerEntity: 3)
    for number in 0..<5 { _ = pending.add(number, id: "e\(number)", entityID: "e", now: start) }
    let isAdded = pending.add(9, id: "other", entityID: "f", now: start)
    #expect(isAdded)
    let kept = (0..<5).filter { pending.take("e\($0)", now: start) != nil }
    #expect(kept == [2, 3, 4])
    let other = pending.take("other", now: start)
    #expect(other != nil)
  }

  @Test func theTotalIsLimited() {
    var pending = PendingLogins<Int>(limit: 4, limitPerEntity: 3)
    for number in 0..<4 {
      let isAdded = pending.add(number, id: "\(number)", entityID: "e\(number)", now: start)
      #expect(isAdded)
    }
    let fifth = pending.add(4, id: "4", entityID: "e4", now: start)
    #expect(!fifth && pending.count == 4)
    // Expired logins make room for new ones.
    let later = pending.add(4, id: "4", entityID: "e4", now: start + .minutes(5))
    #expect(later && pending.count == 1)
  }
}
