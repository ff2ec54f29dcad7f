import Primitives
import SampleFixture
import Testing

@testable import Backups
@testable import Kernel

@Suite struct RollbackSimulationTests {
  /// Does something that is no rollback to the first server.
  private func disturb(_ world: inout ClaimSimulation, disks: inout [ClaimSimulation.Disk], hasOutages: Bool = true) {
    switch world.below(10) {
    case 0: world.start(0)
    case 1: world.start(0, isFailover: true)
    case 2: world.beginUpload(0)
    case 3: world.finishUpload(0)
    case 4, 5: world.save(0)
    case 6: world.setClock(of: 0, error: Int64(world.below(3) - 1) * 40_000_000)
    case 7 where hasOutages: world.cutOff(0, for: world.below(900))
    case 8: world.rollBackOneNode(of: 0, to: disks[world.below(disks.count)])
    default: disks.append(world.disk(of: 0))
    }
  }

  @Test func aLoneServerNeverTakesItselfForACopy() {
    for seed in sampled(UInt64(0)..<10_000) {
      var world = ClaimSimulation(seed: seed)
      var disks = [world.disk(of: 0)]
      for _ in 0..<16 {
        disturb(&world, disks: &disks)
        if world.below(12) == 0 { world.restoreInPlace(0) }
        world.run(for: world.below(2) == 0 ? 0 : world.below(60))
      }
      world.start(0)
      world.run(for: 1100)
      let server = world.servers[0]
      #expect(server.rollbacks == 0 && !server.stored.hasDiverged && world.acts(0), "seed \(seed): \(world.trace)")
    }
  }

  @Test func aDiskFromThePastClaimsAndACloneNeverActs() {
    for seed in sampled(UInt64(0)..<10_000) {
      var world = ClaimSimulation(seed: seed)
      var disks = [world.disk(of: 0)]
      for _ in 0..<8 { disturb(&world, disks: &disks, hasOutages: false) }
      world.save(0)
      let disk = disks[world.below(disks.count)]
      #expect(world.hasEvidence(against: disk))
      let isClone = seed % 2 == 0
      if isClone { world.clone(disk) } else { world.rollBack(0, to: disk) }
      let index = isClone ? 1 : 0
      // The bucket comes up later than the server.
      if world.below(2) == 0 { world.cutOff(index, for: world.below(120)) }
      var hasActed = false
      for _ in 0..<(isClone ? 5 : 1) {
        world.run(for: world.below(100)) { hasActed = hasActed || $0.acts(index) }
        world.save(index)
        if isClone { disturb(&world, disks: &disks, hasOutages: false) }
        if world.below(4) == 0 { world.start(index) }
      }
      world.run(for: 300) { hasActed = hasActed || isClone && $0.acts(index) }
      #expect(!hasActed && world.servers[index].rollbacks == 1, "seed \(seed): \(world.trace)")
      #expect(world.acts(0) && world.isPaused(index) == isClone, "seed \(seed): \(world.trace)")
      #expect(!world.servers[0].stored.hasDiverged, "seed \(seed): \(world.trace)")
    }
  }

  @Test func aCloneWithoutEvidenceIsReportedAndPausesNobodyUntilAPersonDecides() {
    var world = ClaimSimulation(seed: 1)
    world.save(0)
    world.clone(world.disk(of: 0))
    world.save(1)
    world.save(0)
    world.save(1)
    #expect(world.servers.allSatisfy { $0.stored.problem(lacking: nil)?.kind == .dataDiverged })
    world.start(0)
    world.run(for: 300)
    #expect(world.acts(0) && world.acts(1) && world.servers[0].rollbacks == 0)

    world.crash(1)
    world.resume(0, force: false)
    world.run(for: 300)
    world.start(1)
    world.run(for: 300)
    #expect(world.acts(0) && world.servers[0].stored.problem(lacking: nil) == nil && world.isPaused(1))
  }

  @Test func evidenceIsOnlyReportedAfterAFailoverOrLateOrIfPassedOver() {
    let (start, folder) = (Timestamp(seconds: 5), FolderID("a"))
    let state = SnapshotState(server: .original, data: DataState(epoch: "e", index: 7))
    for (isStart, minutes, isPassedOver) in [(false, 0, false), (true, 10, false), (true, 0, true)] {
      var machine = ClaimProtocol(ServerStanding(), buckets: [folder], isStart: isStart, now: start)
      let file = LackingSnapshot(state: state, url: "u", isPassedOver: isPassedOver)
      let evidence = machine.examine([file], in: folder, now: start + .minutes(Int64(minutes)))
      #expect(evidence == nil && machine.standing.hasDiverged && machine.standing.role == .owner)
    }
  }
}
