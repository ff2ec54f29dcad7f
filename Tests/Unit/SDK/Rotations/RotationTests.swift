import Primitives
import Rotations
import Testing

/// A model of everything that a rotation touches: the store, the journal and the other system, with injected faults.
/// Credentials are numbers.
private struct World: RotationTarget {
  enum Fault: CaseIterable { case stopsBefore, stopsAfter, requestLost, answerLost, away, refused, withoutEffect }
  struct Stop: Error {}

  let kind: Rotation.Kind
  let hasHistory: Bool
  let canLogIn: Bool
  var faults: [Int: Fault] = [:]
  var steps = 0

  var valid: Set<Int> = [0]
  var stored = 0
  var journal: (stage: Rotation.Stage, old: Int, new: Int)?
  var reportedLosses = 0
  var isUnproven = false
  var isGraceOver = false
  var last = 0
  /// The new credential as the current run of the simulated rotation has it in memory. A later run knows it only from
  /// the journal.
  var new = -1

  var isKey: Bool { kind == .key(canRevoke: true) }

  mutating func run() -> Rotation.Outcome? {
    new = journal?.new ?? -1
    if journal == nil, !isKey { chooseAgain() }
    return try? Rotation(kind, revokesOld: isKey, resuming: journal?.stage).run(&self)
  }

  private mutating func step<R>(_ body: (inout World, Fault?) -> R) throws -> R {
    steps += 1
    let fault = faults[steps]
    if fault == .stopsBefore { throw Stop() }
    let result = body(&self, fault)
    if isKey { #expect(valid.contains(stored), "consumers have a dead key") }
    if kind == .ownPassword { #expect(valid == [stored] || valid == [journal?.new ?? -1], "the password is lost") }
    if fault == .stopsAfter { throw Stop() }
    return result
  }

  private mutating func change(_ effect: (inout World) -> ChangeResult) throws -> ChangeResult {
    try step { world, fault in
      switch fault {
      case .requestLost: return .unknown("")
      case .away: return .unavailable("")
      case .refused: return .refused("")
      case .withoutEffect: return .accepted
      default:
        let result = effect(&world)
        return fault == .answerLost ? .unknown("") : result
      }
    }
  }

  mutating func chooseAgain() {
    last += 1
    new = last
  }

  mutating func record(_ stage: Rotation.Stage) throws {
    try step { world, _ in world.journal = (stage, world.stored, world.new) }
  }

  mutating func create() throws -> ChangeResult {
    try change {
      $0.chooseAgain()
      $0.valid.insert($0.new)
      return .accepted
    }
  }

  mutating func sweep() throws -> ChangeResult {
    try step { world, _ in world.reportedLosses += 1 }
    return .accepted
  }

  mutating func apply() throws -> ChangeResult {
    try change {
      if $0.kind == .ownPassword, $0.valid != [$0.stored] { return .unavailable("") }
      if $0.hasHistory, $0.valid == [$0.new] { return .refused("") }
      $0.valid = [$0.new]
      return .accepted
    }
  }

  mutating func verify(_ value: Rotation.Value) throws -> Verification {
    try step { world, fault in
      if [.requestLost, .answerLost, .away].contains(fault) { return .untried("") }
      if !world.canLogIn { return .denied("") }
      return world.valid.contains(value == .new ? world.new : world.journal?.old ?? -1) ? .works : .wrong("")
    }
  }

  mutating func publish(unverifiedReason: String?) throws {
    try step { world, _ in
      (world.stored, world.isUnproven, world.isGraceOver) = (world.new, unverifiedReason != nil, false)
      if world.isKey { world.journal?.stage = .published } else { world.journal = nil }
    }
  }

  mutating func awaitGrace() -> Bool {
    defer { isGraceOver = true }
    return isGraceOver
  }

  mutating func revoke(_ value: Rotation.Value) throws -> ChangeResult {
    #expect(value == .new || isGraceOver)
    return try change {
      $0.valid.remove(value == .new ? $0.new : $0.journal?.old ?? -1) == nil ? .notFound("") : .accepted
    }
  }

  mutating func forget() throws { try step { world, _ in world.journal = nil } }
}

struct RotationProtocolTests {
  /// Injects each fault at each step of a rotation, combined with each second fault at each step of the recovery.
  @Test(arguments: [
    (Rotation.Kind.password, false, true), (.password, true, true), (.password, false, false), (.password, true, false),
    (.ownPassword, false, true), (.ownPassword, true, true), (.key(canRevoke: true), false, true),
  ]) func theStoredCredentialWorksAfterAnyTwoFaults(kind: Rotation.Kind, hasHistory: Bool, canLogIn: Bool) {
    let all = (1...12).flatMap { step in World.Fault.allCases.map { (step, $0) } }
    for first in all where first.0 <= 8 {
      for second in all where second.0 > first.0 {
        var world = World(kind: kind, hasHistory: hasHistory, canLogIn: canLogIn)
        world.faults = [first.0: first.1, second.0: second.1]
        _ = world.run()
        for _ in 0..<4 where world.journal != nil { _ = world.run() }
        // If the other system accepts a change without applying it, and no login can verify the password, the rotation
        // cannot notice. A wrong stored password is then allowed, if it is marked as unverified.
        let hasLied = world.faults.values.contains(.withoutEffect)
        let isRight = world.valid.contains(world.stored) || hasLied && world.isUnproven
        if world.journal == nil, isRight, world.valid.count - 1 <= world.reportedLosses { continue }
        Issue.record("\(world)")
        return
      }
    }
  }

  @Test func anAcceptedChangeWithoutEffectPublishesNothing() {
    var world = World(kind: .password, hasHistory: false, canLogIn: true, faults: [2: .withoutEffect])
    #expect(world.run()?.failure?.contains("the old one works") == true)
    #expect(world.stored == 0 && world.journal?.new == 1)
  }

  @Test func anAccountThatCannotLogInIsRotatedUnproven() {
    var world = World(kind: .password, hasHistory: false, canLogIn: false)
    #expect(world.run() == .unverified("") && world.valid == [world.stored] && world.stored == 1)
  }
}
