import Glibc
import JSONText
import KVRotation
import Primitives
import Testing

/// Random histories of runs, faults, and what the secret's writers and the server's owner can do between them.
struct RotationSimulationTests {
  private struct History {
    let world: RotationWorld
    let random: RandomSource
    var snapshot: (server: RotationWorld.Server, accountable: StringSet)?
    var events: [String] = []

    func number(_ limit: Int) -> Int { Int(random.bytes(1)[0]) % limit }

    /// A value that names the foreign key, with a key that a reader of the secret knows.
    var forged: JSONValue {
      let keys = world.server.versions.suffix(3).compactMap { $0["key"] } + ["?"]
      return ["id": "foreign", "key": keys[number(keys.count)]]
    }

    /// Writers of the secret could write journals of version 1.
    mutating func plantJournal() {
      let stage = ["published", "recorded", "discarding"][number(3)]
      let new: JSONValue = stage == "published" ? .object(world.data) : forged
      world.server.journal = ["stage": .string(stage), "new": new, "old": forged, "kept": [forged]]
      events.append("plant \(JSONText(world.server.journal).string)")
    }

    mutating func step() {
      let event = number(16)
      if event < 8 {
        for _ in 0..<number(3) { world.faults[number(30) + 1] = RotationWorld.Fault.allCases[number(4)] }
      }
      events.append("\(event) \(world.faults)")
      switch event {
      case 0, 1: world.run(.command(grace: .minutes(10), isForced: number(4) == 0))
      case 2:
        let leaked = world.data["key"]?.stringValue ?? ""
        if world.run(.leak(isForced: false))?.hasLeftovers == false, world.keys.values.contains(leaked) {
          world.violations.append("a leak was called repaired")
        }
      case 3..<8:
        world.server.isDue = world.server.isDue || event == 3
        world.watch()
      case 8: world.pass(.hours(25))
      case 9:
        world.server.versions.append(
          world.server.versions.suffix(3)[max(0, world.server.versions.count - 1 - number(3))])
      case 10: world.server.versions.append(number(2) == 0 ? ["url": "a"] : world.issue())
      case 11: world.server.versions.append(forged.objectValue ?? [:])
      case 12: world.server.journal["kept"] = .array((world.server.journal["kept"]?.arrayValue ?? []) + [forged])
      case 13: snapshot = (world.server, world.accountable)
      case 14:
        // Nothing in the restored data knows the later keys. The server warns of each restore.
        guard let snapshot else { return }
        (world.server, world.accountable) = snapshot
        world.restoreID += "r"
      default: world.keys = world.keys.filter { $0.value != world.data["key"]?.stringValue }
      }
    }

    /// What is wrong after a watch has had a week without faults.
    func verdict() -> [String] {
      for _ in 0..<7 {
        world.pass(.hours(25))
        world.watch()
      }
      var violations = world.violations
      let server = world.server
      if !world.works, server.failure == nil { violations.append("a dead key is served, and nothing is reported") }
      let unfinished = server.failure == nil ? [] : [server.journal["old"], server.journal["new"]].compactMap(\.self)
      let named = ((server.journal["kept"]?.arrayValue ?? []) + unfinished + [.object(world.data)]).map { $0["key"] }
      let hidden = world.keys.filter { world.accountable.contains($0.key) && !named.contains(.string($0.value)) }
      if hidden.count > server.journal["lost"]?.arrayValue?.count ?? 0 {
        violations.append("valid and unreported: \(hidden)")
      }
      return violations
    }
  }

  @Test(arguments: [true, false]) func noKeyStaysValidUnreportedAndNoForeignKeyIsRevoked(revokes: Bool) {
    for seed in 0..<UInt64(getenv("COFFER_ALL_ROUNDS") == nil ? 700 : 100_000) {
      var history = History(world: RotationWorld(revokes: revokes), random: .seeded(seed))
      if seed % 4 == 0 { history.plantJournal() }
      for _ in 0..<2 + history.number(14) { history.step() }
      let violations = history.verdict()
      if violations.isEmpty { continue }
      let server = history.world.server
      let state = JSONText(
        ["journal": .object(server.journal), "versions": .array(server.versions.map { .object($0) })] as JSONObject)
      Issue.record("seed \(seed): \(violations) after \(history.events): \(state.string), \(server.failure ?? "")")
      return
    }
  }
}
