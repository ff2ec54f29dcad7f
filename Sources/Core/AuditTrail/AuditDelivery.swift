internal import AuditAPI
internal import Primitives
internal import ServerLogging

/// Writes entries to all matching devices within the wait limit.
final class AuditDelivery: Sendable {
  /// The bytes for one device.
  struct Line {
    let device: AuditDeviceHandle
    let bytes: [UInt8]
  }

  private let waitLimit: WaitLimit
  private let clock: WallClock
  private let log: Logger
  /// For all devices together.
  private let metrics: EntryMetrics

  init(waitLimit: WaitLimit, clock: WallClock, log: Logger, metrics: EntryMetrics) {
    self.waitLimit = waitLimit
    self.clock = clock
    self.log = log
    self.metrics = metrics
  }

  /// Succeeds if at least one device has written the entries, or if `lines` is empty.
  ///
  /// Devices with their own thread come first in `lines` and work in parallel. All of them share the remaining time of
  /// the limit. Only if no device has written by then, the full limit applies once more.
  /// - Parameters:
  ///   - start: when the work on the entries began.
  ///   - spent: how long the request has waited for devices before.
  ///   - mayUseReserve: whether the devices may use their reserves if none of them can write otherwise.
  /// - Returns: the time since `start`.
  @discardableResult
  func deliver(
    _ lines: [Line], _ kinds: EntryMetrics.Kinds, since start: UInt64, spent: TimeSpan = .zero,
    mayUseReserve: @autoclosure () -> Bool
  ) throws(AuditFailure) -> TimeSpan {
    var attempts = lines.map { line in
      Attempt(device: line.device, progress: line.device.writer.submit(line.bytes))
    }
    waitForDevices(&attempts, spent: spent)
    if !attempts.contains(where: \.hasEntry), mayUseReserve() { writeToReserves(lines, &attempts) }
    var failed: [String] = []
    let duration = TimeSpan(nanoseconds: Int64(clamping: waitLimit.now() &- start))
    let milliseconds = Double(duration.nanoseconds) / 1_000_000
    let now = clock.now()
    for attempt in attempts {
      let failure = attempt.failure
      if failure != nil { failed.append(attempt.device.path) }
      if !attempt.usedReserve { report(attempt.device, failure) }
      attempt.device.entryMetrics.record(kinds, milliseconds: milliseconds, at: now, failed: failure != nil)
    }
    let haveAllFailed = !lines.isEmpty && failed.count == lines.count
    metrics.record(kinds, milliseconds: milliseconds, at: now, failed: haveAllFailed)
    if haveAllFailed { throw AuditFailure(devices: failed) }
    return duration
  }

  private struct Attempt {
    let device: AuditDeviceHandle
    var progress: DeviceWriter.Progress
    /// That does not show that the device works.
    var usedReserve: Bool = false

    var hasEntry: Bool { if case .finished(.success) = progress { true } else { false } }

    var failure: AuditDeviceError? {
      switch progress {
      case .finished(.success): nil
      case .finished(.failure(let error)): error
      case .waiting: DeviceWriter.unresponsive
      }
    }
  }

  /// Stops after the first device that succeeds.
  private func writeToReserves(_ lines: [Line], _ attempts: inout [Attempt]) {
    for (index, line) in lines.enumerated() {
      guard (try? line.device.writer.writeToReserve(line.bytes)) != nil else { continue }
      report(line.device, attempts[index].failure)
      attempts[index].progress = .finished(.success(()))
      attempts[index].usedReserve = true
      return
    }
  }

  /// Waits for devices that have not finished yet. For one that keeps timing out, only if no other has the entry.
  private func waitForDevices(_ attempts: inout [Attempt], spent: TimeSpan) {
    var isWaiting = false
    for attempt in attempts { if case .waiting = attempt.progress { isWaiting = true } }
    guard isWaiting else { return }
    let fullDeadline = waitLimit.deadline(after: waitLimit.bound)
    let remainingDeadline = fullDeadline &- UInt64(clamping: min(spent, waitLimit.bound).nanoseconds)
    for (deadline, isLastChance) in [(remainingDeadline, false), (fullDeadline, true)] {
      var waitingCount = 0
      for index in attempts.indices.reversed() {
        guard case .waiting(let batch) = attempts[index].progress else { continue }
        let writer = attempts[index].device.writer
        if isLastChance || !writer.keepsTimingOut {
          attempts[index].progress = writer.wait(for: batch, until: deadline)
        }
        if case .waiting = attempts[index].progress { waitingCount += 1 }
      }
      if waitingCount == 0 || attempts.contains(where: \.hasEntry) { return }
    }
  }

  /// Logs when a device starts to fail, and when it works again.
  func report(_ device: AuditDeviceHandle, _ failure: AuditDeviceError?) {
    device.queue.set(Double(device.writer.waitingCount))
    let isFailing = failure != nil
    device.failing.set(isFailing ? 1 : 0)
    // Each entry passes here, so only a change takes the lock.
    if !isFailing, !device.isFailing.load(ordering: .relaxed), device.hasWritten.load(ordering: .relaxed) { return }
    let wasFailing = device.health.withLock { health in
      health.lastWrite = failure.map { .failed($0.message) } ?? .succeeded
      device.hasWritten.store(true, ordering: .relaxed)
      return device.isFailing.exchange(isFailing, ordering: .relaxed)
    }
    guard wasFailing != isFailing else { return }
    if let failure {
      log.error("audit device fails", [("path", device.path), ("error", failure.message)])
    } else {
      log.info("audit device works again", [("path", device.path)])
    }
  }
}
