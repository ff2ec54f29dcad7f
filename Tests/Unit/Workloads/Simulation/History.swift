import JSONText
import Primitives

/// The kinds of source for a workload's secret in the simulation. Every source has the field `value`.
enum Origin: CaseIterable {
  case kv, unreported, staticRole, lease, certificate, leasedCertificate

  static let kvPath = "secret/data/app"

  /// Whether each request makes another credential.
  var isIssued: Bool { [.lease, .certificate, .leasedCertificate].contains(self) }

  func isCurrent(_ value: String, on server: ModelServer) -> Bool {
    switch self {
    case .kv: server.storage.secrets[Self.kvPath]?.fields["value"] == .string(value)
    case .unreported: server.storage.unreported == value
    case .staticRole: server.database.password == value
    case .lease: server.isValid(user: value)
    case .certificate, .leasedCertificate: server.isValid(serial: value)
    }
  }
}

/// What the simulations of the operator and of the agent have in common: virtual time, the faults of the server, and
/// the time limits within which a change must reach a workload.
final class History: @unchecked Sendable {
  // `Sendable` is unchecked because `Lockstep` lets only one thread run at a time.
  struct Violation: Error, CustomStringConvertible { let description: String }

  /// The refresh interval, in seconds, of secrets for which the server sends no events.
  static let shortInterval: Int64 = 20
  static let faultySeconds = 40

  let random: RandomSource
  let server: ModelServer
  /// The refresh interval of all other secrets. With an hour, only a watch or its fallback can be in time.
  let interval: Int64
  /// Called for each action on the server that can justify a write without a new value.
  var didChangeServer: (_ isRestore: Bool) -> Void = { _ in }
  private(set) var snapshotSecond: Int?
  private(set) var restoreSecond: Int?
  /// How far the client's wall clock is off from the server's time.
  var clockError = TimeSpan.zero
  private(set) var second = 0
  private var violation: String?
  private var log: [String] = []
  private var snapshot: ModelServer.Storage?
  private var repairs: [(second: Int, repair: () -> Void)] = []
  /// The simulated second until which an outdated secret is not a test failure, because of an injected fault.
  private var excused = 0
  private var lastDisturbance = 0
  private var outdatedSince: StringMap<Int> = [:]

  init(seed: UInt64) {
    random = .seeded(seed)
    server = ModelServer(random)
    interval = server.watches.isEnabled && random.below(2) == 0 ? 3600 : Self.shortInterval
    server.write(Origin.kvPath, ["value": "first"])
    note("tokens \(server.tokenTTL)s, leases \(server.leaseTTL)s, events \(server.watches.isEnabled)")
    if below(8) == 0 { blockStreams() }
  }

  var clock: WallClock { WallClock { [server] in server.now } }
  var calendar: WallClock { WallClock { [unowned self] in server.now + clockError } }

  func below(_ bound: Int) -> Int { Int(random.below(UInt64(bound))) }
  func note(_ text: String) { log.append("\(second): \(text)") }

  func require(_ condition: Bool, _ text: @autoclosure () -> String) {
    if !condition, violation == nil { violation = "\(second): \(text())" }
  }

  /// Simulates a period of random faults, and then fault-free seconds until `unsettled` returns nil. Throws if an
  /// invariant is violated.
  func play(fault: () throws -> Void, settle: () -> Void, unsettled: () -> String?) throws {
    defer { (repairs, server.willRevoke, server.willExpire, didChangeServer) = ([], { _ in }, { _ in }, { _ in }) }
    // `calm` is the simulated second by which the faults are over and all unused leases have expired, unless this run
    // has long TTLs.
    let calm = Self.faultySeconds + 15 + (min(server.leaseTTL, server.tokenTTL) < 100 ? 40 : 0)
    while violation == nil, second < calm || unsettled() != nil {
      second += 1
      server.advance()
      for repair in repairs where repair.second == second { repair.repair() }
      if second < Self.faultySeconds, below(5) == 0 { try fault() }
      settle()
      if second > calm + 150 { require(false, "4: \(unsettled() ?? "") although the faults have stopped") }
    }
    try verify()
  }

  /// Simulates further seconds without faults, until `remaining` returns nil.
  func wait(atMost limit: Int, settle: () -> Void, remaining: () -> String?) throws {
    let end = second + limit
    while violation == nil, let rest = remaining() {
      second += 1
      server.advance()
      settle()
      require(second < end, rest)
    }
    try verify()
  }

  private func verify() throws {
    if let violation {
      throw Violation(description: (["invariant at \(violation)"] + log + server.requests).joined(separator: "\n"))
    }
  }

  // MARK: Time limits for the delivery of changes

  /// Starts a fault that lasts for one to ten simulated seconds, and schedules its end.
  /// - Parameter grace: for how many seconds after the fault secrets may still be outdated; nil if the fault does not
  ///   excuse outdated secrets.
  func disturb(_ name: String, grace: Int?, begin: () -> Void, end: @escaping () -> Void) {
    let last = second + 1 + below(10)
    note("\(name) until \(last)")
    begin()
    repairs.append((last, end))
    lastDisturbance = max(lastDisturbance, last)
    if let grace { excuse(for: last - second + grace) }
  }

  func excuse(for seconds: Int) { excused = max(excused, second + seconds) }

  /// Whether the last injected fault is so long ago that clients have had time to replace a credential that expires
  /// now.
  var hasBeenCalm: Bool { second > max(excused, lastDisturbance) + 15 }

  /// Checks invariant 1, that a delivered secret is not outdated for too long. Call it in each simulated second.
  /// - Parameter interval: the seconds between the client's own periodic reads of the secret.
  /// - Parameter isReported: whether the server sends the client an event when the secret changes.
  func check(_ name: String, isRight: Bool, interval: Int, isReported: Bool) {
    let since = isRight ? nil : outdatedSince[name] ?? second
    outdatedSince[name] = since
    let reportedBound = server.watches.obstacle == nil ? 5 : 60
    let bound = isReported && server.watches.isEnabled ? min(reportedBound, max(interval + 1, 5)) : interval + 1
    require(second - max(since ?? second, excused) <= bound, "1: \(name) is wrong since \(since ?? 0)")
  }

  // MARK: Faults of the server

  /// Injects one random fault or change at the server, or a jump of the client's clock.
  /// - Parameter current: the credentials that workloads currently have, which the fault may revoke.
  func serverFault(current: [String]) {
    func does(_ name: String, _ body: () -> Void) {
      // Skip the change while the server is sealed, because a sealed server accepts none.
      if server.isSealed { return }
      note(name)
      body()
      didChangeServer(name == "restore")
    }
    switch below(13) {
    case 0: does("write") { server.write(Origin.kvPath, ["value": .string(server.unique("value-"))]) }
    case 1: does("equal write") { server.write(Origin.kvPath, server.storage.secrets[Origin.kvPath]?.fields ?? [:]) }
    case 2:
      does("rotation, and a change without an event") {
        server.rotate()
        server.storage.unreported = server.unique("value-")
      }
    case 3:
      does("revocation") {
        for id in current {
          server.revoke(lease: id)
          server.revoke(certificate: id)
        }
      }
    case 4:
      does("emergency revoke") {
        for token in server.storage.tokens.keys { server.revoke(token: token) }
        server.write(Origin.kvPath, ["value": .string(server.unique("value-"))])
      }
    case 5, 6:
      // A restore brings back the lease of a user that was dropped since, and the server does not verify that user.
      if current.contains(where: { snapshot?.leases[$0]?.serial == "" && server.database.users[$0] == nil }) { return }
      does(snapshot == nil ? "snapshot" : "restore") {
        lastDisturbance = max(lastDisturbance, second + 20)
        if snapshot == nil { snapshotSecond = second } else { restoreSecond = second }
        if let snapshot { server.restore(snapshot) } else { snapshot = server.storage }
      }
    case 7: does("streams are cut") { server.watches.cut() }
    case 8:
      does("streams fall silent") { server.watches.silence() }
      excuse(for: silenceLimit)
    case 9:
      disturb("sealed", grace: sealGrace) {
        server.isSealed = true
      } end: { [server] in
        server.isSealed = false
      }
    case 10:
      let isAway = below(2) == 0
      disturb(isAway ? "the database is away" : "renewals fail", grace: isAway ? sealGrace : nil) {
        (server.database.refusesRenewals, server.database.refusesNewUsers) = (true, isAway)
      } end: { [server] in
        (server.database.refusesRenewals, server.database.refusesNewUsers) = (false, false)
      }
    case 11: if below(2) == 0 { blockStreams() }
    default:
      let jump = TimeSpan.hours([-9000, -1, 1, 9000][below(4)])
      hasClockJumped = true
      disturb("clock off by \(jump.goDescription)", grace: 60) {
        clockError = jump
      } end: { [self] in
        clockError = .zero
      }
    }
  }

  /// Streams stay shut for the rest of the history.
  private func blockStreams() {
    server.watches.obstacle = below(2) == 0 ? .buffers : .refuses
    note("a proxy \(server.watches.obstacle == .buffers ? "buffers" : "refuses") streams")
    server.watches.cut()
  }

  /// The seconds that the client may need to notice a silent event stream, and to recover after an unseal.
  var silenceLimit = 8
  var sealGrace = 5
  private(set) var hasClockJumped = false
}
