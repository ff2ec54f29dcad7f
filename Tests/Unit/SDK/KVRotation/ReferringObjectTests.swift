import JSONText
import KVRotation
import Primitives
import Testing

struct ReferringObjectTests {
  private let command = RotationMode.command(grace: .minutes(10), isForced: false)
  private let apply = RotationMode.watch(.init(grace: .zero, verifies: true, restoreID: "", beginsRotations: false))

  private func world(revokes: Bool = true, check: VendorTraits.Check = .request) -> RotationWorld {
    let world = RotationWorld(revokes: revokes, check: check)
    world.objects = ["a": "key-first", "b": "key-first"]
    return world
  }

  @Test(arguments: [false, true], [false, true])
  func theNextRunFinishesAfterAFaultAtAnyRequest(revokes: Bool, isLeaked: Bool) {
    for fault in RotationWorld.Fault.allCases {
      for request in 1...40 {
        let world = world(revokes: revokes)
        world.faults = [request: fault]
        let hasSucceeded = world.run(isLeaked ? .leak(isForced: false) : command) != nil
        var isStale: Bool { world.objects.values.contains { $0 != world.data["key"]?.stringValue } }
        let place: Comment = "\(fault) at request \(request)"
        if isStale {
          // The server lists a stage whose run has gone as an interrupted rotation.
          #expect(!hasSucceeded && (world.server.failure != nil || world.server.journal["stage"] != nil), place)
          #expect(isLeaked || world.keys["first"] != nil, place)
        }
        world.run(apply)
        #expect(!isStale && world.violations.isEmpty && world.server.journal["stale_objects"] == nil, place)
      }
    }
  }

  @Test(arguments: [false, true]) func onlyStaleObjectsAreWrittenAgain(revokes: Bool) {
    let world = world(revokes: revokes)
    world.deniedObjects = ["a"]
    #expect(world.run(command) == nil && world.objects == ["a": "key-first", "b": "key-1"])
    world.objects["b"] = "written directly"
    #expect(world.watch() == nil && world.server.failure?.contains("object a does not have it") == true)
    #expect(world.keys["first"] != nil && world.server.journal["version"] == 3)
    world.deniedObjects = []
    world.server.isDue = true
    #expect(world.run(apply) != nil && world.objects == ["a": "key-1", "b": "written directly"])
    #expect(world.server.failure == nil && world.server.journal["stale_objects"] == nil)
    #expect((world.keys["first"] == nil) == revokes && world.server.versions.count == 2)
  }

  @Test func aLeakedKeyIsRevokedFirst() {
    let world = world()
    world.deniedObjects = ["a"]
    #expect(world.run(.leak(isForced: false)) == nil && world.keys["first"] == nil)
    #expect(world.keysOfObjectsAtRevocation == ["key-first", "key-first"] && world.objects["b"] == "key-1")
    #expect(world.server.failure?.contains("object a does not have it") == true)
  }

  @Test func aValueFromAnotherWriterIsSentOnlyIfItWorks() {
    let world = world(revokes: false, check: .login)
    world.deniedObjects = ["a"]
    world.run(command)
    world.deniedObjects = []
    world.server.versions.append(["id": "id1", "key": "typo"])
    for _ in 0..<3 { #expect(world.watch() == nil && world.objects["a"] == "key-first") }
    #expect(world.checks.count { $0 == "typo" } == 1)
    world.server.versions.append(world.issue())
    #expect(world.watch() != nil && world.objects["a"] == "key-2" && world.server.failure == nil)
  }

  @Test func anObjectThatHasLeftTheFilesDoesNotBlockTheRotation() {
    let world = world()
    world.deniedObjects = ["a"]
    world.run(command)
    world.objects["a"] = nil
    #expect(world.run(apply) != nil && world.keys["first"] == nil && world.server.failure == nil)
  }
}
