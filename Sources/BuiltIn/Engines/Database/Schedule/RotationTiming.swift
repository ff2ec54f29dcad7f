package import Primitives
package import Schedules

/// When a password is rotated: after a period since the last rotation, or by a schedule, with an optional window after
/// each scheduled time.
package enum RotationTiming: Sendable, Hashable {
  case period(TimeSpan)
  /// A window of zero means no limit: a missed rotation is done as soon as possible.
  case schedule(CronSchedule, window: TimeSpan)

  /// The due time of the rotation that follows one at `last`.
  package func next(after last: Timestamp) -> Timestamp {
    switch self {
    case .period(let period): last + period
    case .schedule(let schedule, _): schedule.next(after: last) ?? Timestamp(nanoseconds: .max)
    }
  }

  /// The due time, unless it follows a rotation in the future, while the clock was ahead. Then the rotation is due as
  /// soon as the window allows.
  package func corrected(_ due: Timestamp, now: Timestamp) -> Timestamp {
    guard due > next(after: now + Timestamp.tolerance) else { return due }
    guard case .schedule(_, let window) = self, window > .zero else { return now }
    return next(after: now - window)
  }

  package enum Decision: Sendable, Equatable {
    case wait(until: Timestamp)
    case rotate
  }

  /// Decides at `now` about a rotation that was due at `due`. If its window is over, it waits for the next scheduled
  /// time.
  package func decide(due: Timestamp, now: Timestamp) -> Decision {
    if now < due { return .wait(until: due) }
    guard case .schedule(_, let window) = self, window > .zero, now > due + window else { return .rotate }
    // The window of a later scheduled time may still be open.
    let next = next(after: now - window)
    return next <= now ? .rotate : .wait(until: next)
  }
}
