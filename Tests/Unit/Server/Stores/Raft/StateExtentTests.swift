import Consensus
import Testing

@testable import RaftStore

@Suite struct StateExtentTests {
  @Test func shorterStepsDoNotCompleteAnInterruptedOne() {
    var extent = StateExtent(LogPosition(index: 3, term: 1))
    extent.beginStep(to: 9)
    extent.beginStep(to: 8)
    extent.completeStep(at: LogPosition(index: 8, term: 1))
    #expect(extent.partialIndex == 9)
    extent.completeStep(at: LogPosition(index: 9, term: 1))
    #expect(extent == StateExtent(LogPosition(index: 9, term: 1)))
  }

  @Test func aStepWithoutNewEntriesNeedsNoLog() {
    var extent = StateExtent(LogPosition(index: 3, term: 1))
    extent.beginStep(to: 3)
    #expect(extent.partialIndex == nil)
  }

  @Test(arguments: [(3, 52), (9, 60)] as [(UInt64, Int)])
  func theHeaderKeepsItAndNoticesChanges(target: UInt64, size: Int) {
    var header = StateHeader()
    header.checksum = StateChecksum()
    header.extent = StateExtent(LogPosition(index: 3, term: 1))
    header.extent.beginStep(to: target)
    let record = header.encoded
    #expect(record.count == size)
    #expect(record.withUnsafeBytes { StateHeader($0) }?.extent == header.extent)
    for bit in 0..<8 * size {
      var changed = record
      changed[bit / 8] ^= 1 << (bit % 8)
      #expect(changed.withUnsafeBytes { StateHeader($0) } == nil)
    }
  }
}
