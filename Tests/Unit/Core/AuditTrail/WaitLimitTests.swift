import AuditTrail
import FiberFixture
import JSONText
import Primitives
import Testing
import TimeFixture

/// A clock that only advances when a thread waits.
private final class VirtualClock: Sendable {
  private let now = Locked<UInt64>(1_000_000_000)

  func waitLimit(_ bound: TimeSpan) -> WaitLimit {
    WaitLimit(
      bound: bound, now: { self.now.withLock { $0 } },
      adjustedWait: { span in
        self.advance(span)
        return .zero
      })
  }

  func advance(_ span: TimeSpan) { now.withLock { $0 &+= UInt64(max(0, span.nanoseconds)) } }

  func cost(_ body: () throws -> Void) rethrows -> TimeSpan {
    let before = now.withLock { $0 }
    try body()
    return TimeSpan(nanoseconds: Int64(now.withLock { $0 } - before))
  }
}

/// Devices that hang delay a request by the wait limit at most, for both entries and all devices together. Afterwards,
/// they are known to hang and cause no delay.
@Test(arguments: [1, 5])
func hangingDevicesDelayRequestsForTheLimitAtMost(count: Int) throws {
  let clock = VirtualClock()
  let good = Tape()
  var tapes: StringMap<Tape> = ["good": good]
  for number in 0..<count {
    let hung = Tape(isPrompt: false)
    hung.state.update { $0.blocks = true }
    tapes["hung\(number)"] = hung
  }
  let trail = Trail(tapes, waitLimit: clock.waitLimit(.seconds(5)))
  for name in tapes.keys.sorted() { try trail.enable(name) }
  defer { for tape in tapes.values { tape.state.update { $0.blocks = false } } }
  func exchange() throws {
    try trail.broker.response(try trail.broker.request(request(), by: nil), nil)
  }
  // Their threads are writing now.
  let first = try clock.cost { try exchange() }
  for tape in tapes.values where !tape.isPrompt { _ = tape.state.wait { $0.isBlocked ? true : nil } }
  #expect(first <= TimeSpan.seconds(5))
  for _ in 0..<3 {
    clock.advance(.seconds(1))
    let cost = try clock.cost { try exchange() }
    #expect(cost <= TimeSpan.seconds(5))
  }
  clock.advance(.seconds(5))
  #expect(try clock.cost { try exchange() } == .zero)
  #expect(good.lines.count == 10)
}

/// If no device records the entry, the request waits once for all of them and fails.
@Test func requestFailsAfterTheLimitIfAllDevicesHang() throws {
  let clock = VirtualClock()
  let tapes: StringMap<Tape> = ["a": Tape(isPrompt: false), "b": Tape(isPrompt: false)]
  for tape in tapes.values { tape.state.update { $0.blocks = true } }
  let trail = Trail(tapes, waitLimit: clock.waitLimit(.seconds(5)))
  try trail.enable("a")
  try trail.enable("b")
  let cost = clock.cost {
    #expect(throws: AuditFailure(devices: ["a/", "b/"])) { try trail.broker.request(request(), by: nil) }
  }
  #expect(cost == .seconds(5))
  for tape in tapes.values { tape.state.update { $0.blocks = false } }
}

/// A prompt device that hangs blocks only the thread that writes to it. Another request fails after the limit, and its
/// entry is written later. Once the write has hung for the limit, requests fail at once and leave no entry.
@Test(arguments: [
  (hungFor: TimeSpan.zero, wait: TimeSpan.seconds(5), recorded: ["first", "second", "third"]),
  (hungFor: .milliseconds(4999), wait: .seconds(5), recorded: ["first", "second", "third"]),
  (hungFor: .seconds(5), wait: .zero, recorded: ["first", "third"]),
])
func waitingForAnotherThreadIsLimited(hungFor: TimeSpan, wait: TimeSpan, recorded: [String]) throws {
  let clock = VirtualClock()
  let hung = Tape()
  let trail = Trail(["hung": hung], waitLimit: clock.waitLimit(.seconds(5)))
  try trail.enable("hung")
  hung.state.update { $0.blocks = true }
  let broker = trail.broker
  let first = BackgroundThread { _ = try? broker.request(request("update", "first"), by: nil) }
  try #require(hung.state.wait(atMost: .hangLimit) { $0.isBlocked ? true : nil } == true)
  clock.advance(hungFor)
  let cost = clock.cost {
    #expect(throws: AuditFailure(devices: ["hung/"])) { try broker.request(request("update", "second"), by: nil) }
  }
  #expect(cost == wait)
  hung.state.update { $0.blocks = false }
  first?.join()
  _ = try broker.request(request("update", "third"), by: nil)
  #expect(try hung.entries().compactMap { $0["request"]?["path"]?.stringValue } == recorded)
}

/// The metric shows operators that a device is too slow.
@Test func countsWaitingEntries() throws {
  let (good, hung) = (Tape(), Tape(isPrompt: false))
  hung.state.update { $0.blocks = true }
  defer { hung.state.update { $0.blocks = false } }
  let waitLimit = WaitLimit(bound: .seconds(5), now: { 1 }, adjustedWait: { _ in .zero })
  let trail = Trail(["good": good, "hung": hung], waitLimit: waitLimit)
  for name in ["good", "hung"] { try trail.enable(name) }
  _ = try trail.broker.request(request(), by: nil)
  _ = hung.state.wait { $0.isBlocked ? true : nil }
  for _ in 0..<3 { _ = try trail.broker.request(request(), by: nil) }
  let shown = trail.metrics.prometheus()
  #expect(shown.contains("vault_audit_device_queue{device=\"hung/\"} 3"))
  #expect(shown.contains("vault_audit_device_queue{device=\"good/\"} 0"))
}

/// One write contains the entries of all current requests of a carrier. Each request continues after this write.
@Test func fibersOfOneCarrierShareAWrite() throws {
  let tape = Tape()
  let trail = Trail(["file": tape])
  try trail.enable("file")
  let before = tape.state.withLock { $0.writes }
  let carriers = try Carriers(1)
  let done = ConditionLocked<[Int]>([])
  carriers.run {
    // These fibers start when this one has ended.
    for _ in 0..<8 {
      carriers.run {
        let isRecorded = (try? trail.broker.request(request(), by: nil)) != nil
        let writes = isRecorded ? tape.state.withLock { $0.writes } : -1
        done.update { $0.append(writes) }
      }
    }
  }
  #expect(done.wait(atMost: .hangLimit) { $0.count == 8 ? true : nil } == true)
  #expect(done.withLock { $0 } == [Int](repeating: before + 1, count: 8))
  #expect(tape.lines.count == before + 8)
  carriers.stop()
}
