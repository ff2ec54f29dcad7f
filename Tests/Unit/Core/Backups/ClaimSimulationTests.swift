import Primitives
import SampleFixture
import Testing

@testable import Backups
@testable import Kernel

@Suite struct ClaimSimulationTests {
  /// The original always runs, and always reaches the bucket. All others restore, crash and restart as they like.
  @Test func aLivingOriginalIsNeverPausedAndNoCopyActs() {
    for seed in sampled(UInt64(0)..<2000) {
      var world = ClaimSimulation(seed: seed)
      var isBroken = false
      for _ in 0..<12 {
        let other = world.below(world.servers.count)
        switch world.below(8) {
        case 0: world.restoreFolder(from: 0)
        case 1: world.restoreFile(from: world.servers[other].phase == .gone ? 0 : other)
        case 2 where other > 0: world.crash(other)
        case 3 where [.down, .sealed, .leading].contains(world.servers[other].phase):
          world.start(other, isFailover: world.below(2) == 0)
        case 4: world.restoreInPlace(0)
        case 5: world.forge()
        case 6 where other > 0 && world.isPaused(other) && world.servers[other].phase == .leading:
          world.resume(other, force: false)
        default: break
        }
        world.run(for: world.below(3) == 0 ? world.below(4) : world.below(130)) { world in
          isBroken = isBroken || world.isPaused(0) || world.servers.indices.dropFirst().contains(where: world.acts)
        }
      }
      #expect(!isBroken, "seed \(seed): \(world.trace)")
    }
  }

  @Test func afterAnyFaultsOneServerActsAndItsSnapshotsRankFirst() {
    for seed in sampled(UInt64(0)..<10_000) {
      var world = ClaimSimulation(seed: seed)
      var wasReplacedAtStart: Set<Int> = []
      var replacedActs = false
      if world.below(2) == 0 { world.crash(0) }
      for _ in 0..<14 {
        let index = world.below(world.servers.count)
        let server = world.servers[index]
        let hasData = [.down, .sealed, .leading].contains(server.phase)
        wasReplacedAtStart.remove(index)
        switch world.below(10) {
        case 0:
          for _ in 0...world.below(2) { world.restoreFolder(from: hasData ? index : 0) }
        case 1: world.restoreFile(from: hasData ? index : 0)
        case 2, 3: world.crash(index)
        case 4 where hasData, 5 where hasData:
          if world.isReplaced(index), server.cutOffUntil <= world.now {
            wasReplacedAtStart.insert(index)
          }
          world.start(index)
        case 6: world.cutOff(index, for: world.below(300))
        case 7 where server.phase == .leading && world.isPaused(index): world.resume(index, force: world.below(2) == 0)
        case 8: world.forge()
        case 9: world.save(index)
        default: break
        }
        world.run(for: world.below(3) == 0 ? world.below(4) : world.below(160)) { world in
          replacedActs = replacedActs || wasReplacedAtStart.contains(where: world.acts)
        }
      }
      #expect(!replacedActs, "seed \(seed): \(world.trace)")
      #expect(world.servers.allSatisfy { $0.rollbacks == 0 && !$0.stored.hasDiverged }, "seed \(seed): \(world.trace)")
      checkEnd(of: &world, seed)
    }
  }

  /// Ends all faults, and starts every server that has data.
  private func checkEnd(of world: inout ClaimSimulation, _ seed: UInt64) {
    for _ in 0..<2 {
      for (index, server) in world.servers.enumerated() where [.down, .sealed].contains(server.phase) {
        world.start(index)
      }
      world.run(for: 600)
    }
    let acting = world.servers.indices.filter(world.acts)
    #expect(acting.count == 1, "seed \(seed): \(acting) act: \(world.trace)")
    guard let owner = acting.first else { return }

    let others = world.servers.indices.filter { $0 != owner && world.servers[$0].phase != .gone }.map(world.author)
    let claims = ClaimListing(objects: Set(world.objects.filter { $0.value }.keys))
    let ranking = AuthorRanking(others + [world.author(owner)], claims: claims)
    let best = ranking.rank(of: world.author(owner))
    #expect(others.allSatisfy { ranking.rank(of: $0) < best }, "seed \(seed): \(world.trace)")

    let (requests, writes) = (world.requests, world.writes)
    world.run(for: 450)
    let leaders = world.servers.count { $0.phase == .leading }
    #expect(world.writes == writes && world.requests - requests == 10 * leaders, "seed \(seed): \(world.trace)")
  }

  @Test func ofTwoRestoresAtOnceOnlyOneGetsData() {
    for seed in UInt64(0)..<100 {
      var world = ClaimSimulation(seed: seed)
      world.crash(0)
      world.restoreFolder(from: 0)
      world.run(for: world.below(90))
      world.restoreFolder(from: 0)
      world.run(for: 300)
      #expect(world.servers.count { $0.phase == .gone } == 1, "seed \(seed): \(world.trace)")
    }
  }

  @Test func aRestoreWaitsAgainAfterAnOutage() {
    var world = ClaimSimulation(seed: 1)
    world.crash(0)
    world.restoreFolder(from: 0)
    world.run(for: 90)
    world.cutOff(1, for: 10)
    world.run(for: 100)
    #expect(world.servers[1].phase == .waiting)
    world.run(for: 60)
    #expect(world.servers[1].phase != .waiting && world.servers[1].phase != .gone)
  }

  @Test(arguments: [false, true]) func aLeaderWaitsForItsFirstLook(isStart: Bool) {
    let (start, folder) = (Timestamp(seconds: 5), FolderID("a"))
    let end = start + (isStart ? .minutes(10) : .seconds(10))
    var machine = ClaimProtocol(ServerStanding(), buckets: [folder], isStart: isStart, now: start)
    #expect(machine.awaitsFirstLook(now: end - .seconds(1)) && !machine.awaitsFirstLook(now: end))
    #expect(!machine.withholdsWork(now: start))
    for isRefusal in [false, true] {
      machine.noteFailure(in: folder, isRefusal: isRefusal)
      machine.noteFailedExamination(of: folder, isRefusal: isRefusal)
      #expect(machine.awaitsFirstLook(now: start) == (isStart && !isRefusal))
    }
    #expect(!ClaimProtocol(ServerStanding(role: .claiming), now: start).withholdsWork(now: start))
  }

  /// The threads for claims and for snapshots can both look before the claim is written.
  @Test func aSecondLookBeforeTheClaimStandsReleasesNothing() {
    let (now, folder) = (Timestamp(seconds: 5), FolderID("a"))
    var machine = ClaimProtocol(ServerStanding(role: .claiming), buckets: [folder], now: now)
    for _ in 0..<2 { _ = machine.observe(ClaimListing(), in: folder, now: now) }
    #expect(machine.withholdsWork(now: now))
  }

  @Test func anOlderRecordStopsNoServer() {
    let ids = [1, 2].map { ServerID(at: Timestamp(seconds: $0), nonce: 7) }
    var machine = ClaimProtocol(ServerStanding(id: ids[1]), now: Timestamp(seconds: 0))
    let actions = machine.observe(
      ClaimListing(objects: [ClaimObject(.record, ids[0])]), in: FolderID("a"), now: .init(seconds: 0))
    #expect(machine.standing.role == .owner && actions == [.write(ClaimObject(.record, ids[1]))])
  }

  @Test func namesAreReadOnlyInTheirOwnSpelling() {
    let object = ClaimObject(.record, ServerID(at: Timestamp(seconds: 1), nonce: 255))
    #expect(ClaimObject(name: "claims/t-1000-ff.record", ofCluster: "t") == object)
    let others = ["u-1000-ff.record", "t-01000-ff.record", "t-1000-FF.record", "t--1-0.claim", "t-1-0.x", "t-.claim"]
    for name in others + ["t-9223372036854775807-0.record", "t-1000-ff..record"] {
      #expect(ClaimObject(name: "claims/" + name, ofCluster: "t") == nil, "\(name)")
    }
  }
}
