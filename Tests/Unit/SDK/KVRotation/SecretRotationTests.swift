import JSONText
import KVRotation
import Primitives
import Testing

struct SecretRotationTests {
  private let world = RotationWorld()
  private let command = RotationMode.command(grace: .minutes(10), isForced: false)

  @Test func aJournalOfVersionOneResumes() {
    let new = world.issue()
    world.server.journal = [
      "stage": "published", "new": .object(new), "old": .object(world.data), "kept": [], "lost": [],
    ]
    world.server.versions.append(new)
    world.server.journal["grace_end"] = "2020-01-01T00:00:00Z"
    #expect(world.watch() != nil && world.keys.keys.sorted() == ["foreign", "id1"] && world.server.leftover.isEmpty)
    #expect(
      world.run(command) != nil && world.keys.keys.sorted() == ["foreign", "id2"] && world.server.leftover.isEmpty)
  }

  @Test func theWatchGivesADayAndTheCommandTenMinutes() throws {
    let start = world.time.withLock { $0 }
    world.server.isDue = true
    #expect(try #require(world.watch()).nextRun == start + .hours(24))
    world.pass(.hours(23))
    #expect(world.watch() != nil && world.keys["first"] != nil)
    world.run(command)
    #expect(world.time.withLock { $0 } == start + .hours(23) + .minutes(20) && world.keys.count == 2)
  }

  @Test func aDeadKeyIsTriedOnceADayAndOnlyReported() {
    world.watch()
    world.keys["first"] = nil
    world.checks = []
    for _ in 0..<47 {
      world.pass(.hours(1))
      world.watch()
    }
    #expect(world.checks == ["key-first"] && world.server.versions.count == 1)
    #expect(world.server.failure?.contains("fails the check") == true)
    world.keys["first"] = "key-first"
    world.pass(.hours(1))
    world.watch()
    #expect(world.server.failure == nil)
  }

  @Test func aRefusedPasswordIsNotTriedAgainUntilItsNextVersion() {
    let world = RotationWorld(check: .login)
    world.keys["first"] = nil
    for _ in 0..<7 {
      world.watch()
      world.pass(.hours(25))
    }
    #expect(world.checks == ["key-first"])
    #expect(world.server.failure != nil)
    world.server.versions.append(world.issue())
    world.watch()
    #expect(world.server.failure == nil)
  }

  @Test func theFailureToReadEarlierVersionsEndsWithTheNextCheck() {
    world.hasUnreadableHistory = true
    world.watch()
    #expect(world.server.failure != nil)
    world.hasUnreadableHistory = false
    world.watch()
    #expect(world.server.failure == nil)
  }

  @Test(arguments: [true, false]) func aProgramWithoutNamedFieldsRevokesNoEditedID(isEdited: Bool) {
    world.traits = VendorTraits(kind: .key(canRevoke: true), check: .program, revokes: true, fields: [])
    world.server.versions.append(["id": isEdited ? "foreign" : "first", "key": "key-first", "note": "new"])
    #expect(world.run(command)?.hasLeftovers == isEdited)
    #expect(world.keys.keys.sorted() == (isEdited ? ["first"] : []) + ["foreign", "id1"])
  }

  @Test(arguments: 1...12) func noRevokedKeyIsPublishedWithoutACheck(lostResponse: Int) {
    world.traits = VendorTraits(kind: .key(canRevoke: true), check: .absent, revokes: true, fields: [])
    world.faults = [lostResponse: .responseLost]
    world.run(command)
    let isRevoked = world.accountable.contains("id1") && world.keys["id1"] == nil
    world.run(command)
    #expect(world.works)
    #expect(!isRevoked || !world.server.versions.contains { $0["id"] == "id1" })
  }

  @Test func aWatchThatMustNotVerifyCallsNoVendor() {
    world.run(command)
    world.server.versions.append(world.server.versions[0])
    world.checks = []
    #expect(world.watch(verifies: false) != nil && world.checks.isEmpty && !world.server.leftover.isEmpty)
  }

  @Test func anOutageBeforeCreateLosesNoKey() {
    world.faults = [3: .outage]
    #expect(world.run(command) == nil && world.keys.count == 2 && world.server.leftover.isEmpty)
  }

  @Test func aCheckThatAcceptsAnythingIsRefusedAndLoginsGetNoRandomValue() {
    world.acceptsAnyKey = true
    #expect(world.run(.leak(isForced: true)) == nil && world.keys.count == 2)
    for check in [VendorTraits.Check.login, .program] {
      let world = RotationWorld(check: check)
      #expect(world.run(command) != nil && StringSet(world.checks) == ["key-first", "key-1"])
    }
  }

  @Test func anEditedIDIsNotRevokedButTheKeyThatItHides() {
    world.run(command)
    world.server.versions.append(["id": "foreign", "key": "key-1"])
    #expect(
      world.run(command) != nil && world.keys.keys.sorted() == ["foreign", "id2"] && world.server.leftover.isEmpty)
  }

  @Test func anEditedIDIsNotAdoptedWhenTheVersionWithTheTrueOneIsGone() {
    world.server.versions.append(["id": "foreign", "key": "key-first"])
    world.watch()
    world.server.versions += Array(repeating: world.data, count: 10)
    #expect(world.run(command)?.hasLeftovers == true && world.keys.keys.sorted() == ["first", "foreign", "id1"])
    world.keys["first"] = nil
    #expect(world.run(command)?.hasLeftovers == false && world.keys.keys.sorted() == ["foreign", "id2"])
  }

  @Test(arguments: [true, false]) func aForgedLeftoverIsNotRevokedWhenTheVersionWithTheTrueIDIsGone(rotates: Bool) {
    world.server.journal = ["kept": [["id": "foreign", "key": "key-first"]]]
    world.server.versions.append(world.issue())
    if rotates { world.run(command) } else { world.watch() }
    world.server.versions += Array(repeating: world.data, count: 10)
    #expect(world.run(command)?.hasLeftovers == true && world.keys["foreign"] != nil)
  }

  @Test func aDestroyedValueStaysOnlyIfItCanBeRevoked() throws {
    for revokes in [true, false] {
      let world = RotationWorld(revokes: revokes)
      var journal = try #require(world.run(command)).journal
      let isKept = journal.remove(destroyed: world.data, current: [:])
      #expect(isKept == revokes && JSONText(journal.json).string.contains("key-1") == revokes)
    }
  }
}
