import Consensus
import Primitives
import StorageAPI
import Testing

@testable import RaftStore

@Suite struct ElectionFileTests {
  /// After a crash, the file contains the last saved record or the one that was being saved.
  @Test func keepsSavedRecords() throws {
    var crashes = 0
    for seed in UInt64(0)..<400 {
      let random = RandomSource.seeded(seed)
      let disk = SimulatedDisk(random: random)
      var saved = ElectionRecord()
      for _ in 0..<4 {
        var possible = [saved]
        disk.stopAfter(Int(random.below(16)))
        if let file = try? ElectionFile(folder: "/data", files: disk) {
          #expect(file.record == saved, "seed \(seed)")
          for _ in 0..<3 {
            let next = ElectionRecord(term: saved.term + 1, vote: random.below(3))
            possible = [saved, next]
            guard (try? file.save(next)) != nil else { break }
            saved = next
          }
        }
        crashes += disk.state.withLock { $0.hasCrashed } ? 1 : 0
        disk.restart(powerLoss: true)
        let found = try ElectionFile(folder: "/data", files: disk).record
        #expect(possible.contains(found) || found == saved, "seed \(seed)")
        saved = found
      }
    }
    #expect(crashes > 400)
  }

  /// A node that forgot its last vote could vote twice.
  @Test(arguments: [0, 4096], 1...3 as ClosedRange<UInt64>) func keepsTheVoteOrRefusesADamagedFile(
    slot: Int, term: UInt64
  ) throws {
    let disk = SimulatedDisk(random: .seeded(1))
    let file = try ElectionFile(folder: "/data", files: disk)
    for term in 1...term { try file.save(ElectionRecord(term: term, vote: 2)) }
    try disk.open("/data/term", creating: false).write([9], at: slot + 24)
    #expect(try ElectionFile(folder: "/data", files: disk).record == ElectionRecord(term: term, vote: 2))
    try disk.open("/data/term", creating: false).write([9], at: 4096 - slot + 24)
    let text =
      "the file /data/term with the term and the vote of this node is damaged. Only a single node may delete it."
    #expect(throws: StoreError.damaged(text)) { try ElectionFile(folder: "/data", files: disk) }
  }

  @Test func refusesToSaveAfterAFailedSync() throws {
    let disk = SimulatedDisk(random: .seeded(1))
    let file = try ElectionFile(folder: "/data", files: disk)
    try file.save(ElectionRecord(term: 1))
    disk.state.withLock { $0.failsNextSync = true }
    for _ in 0..<2 { #expect(throws: StoreError.self) { try file.save(ElectionRecord(term: 2)) } }
    #expect(file.record.term == 1)
  }
}
