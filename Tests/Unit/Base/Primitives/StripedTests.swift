import FiberFixture
import Primitives
import Testing
import TimeFixture

@Suite struct StripedTests {
  @Test func noChangeIsLost() throws {
    let sums = Striped { 0 }
    let carriers = try Carriers(2)
    let done = ConditionLocked(0)
    for _ in 0..<200 {
      carriers.run {
        for _ in 0..<50 { sums.withCurrent { $0 += 1 } }
        Blocking.run { sums.withCurrent { $0 += 1 } }
        done.update { $0 += 1 }
      }
    }
    #expect(done.wait(atMost: .hangLimit) { $0 == 200 ? true : nil } == true)
    carriers.stop()
    var total = 0
    sums.forEach { total += $0 }
    #expect(total == 200 * 51)
  }

  @Test func eachCarrierHasItsOwnCopy() throws {
    let values = Striped { 0 }
    #expect(values.currentIndex == 0)
    let carriers = try Carriers(1)
    let onCarrier = try #require(carriers.value { values.currentIndex })
    #expect(onCarrier > 0)
    #expect(carriers.value { values.currentIndex } == onCarrier)
    #expect(carriers.value { Blocking.run { values.currentIndex } } == 0)
    carriers.stop()
  }

  @Test func anyThreadCanUseACopyByIndex() throws {
    let values = Striped { [String]() }
    let carriers = try Carriers(1)
    let index = try #require(
      carriers.value {
        values.withCurrent { $0.append("carrier") }
        return values.currentIndex
      })
    carriers.stop()
    values.withCurrent { $0.append("other") }
    #expect(values.with(index) { $0 } == ["carrier"])
  }

  @Test func deinitReleasesAllCopies() {
    final class Kept: Sendable {
      let gone: ConditionLocked<Int>
      init(_ gone: ConditionLocked<Int>) { self.gone = gone }
      deinit { gone.update { $0 += 1 } }
    }
    let gone = ConditionLocked(0)
    do { _ = Striped { Kept(gone) } }
    #expect(gone.withLock { $0 } == Striped<Int>.count)
  }
}
