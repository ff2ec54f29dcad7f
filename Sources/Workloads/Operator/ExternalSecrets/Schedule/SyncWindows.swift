internal import JSONText
package import Primitives
internal import Schedules

/// `spec.syncWindows`: when the store may be read again because the refresh interval is over. Changes of the resource
/// and of its Secret count at any time.
package struct SyncWindows: Sendable, Equatable {
  private struct Window: Sendable, Equatable {
    let schedule: CronSchedule
    let duration: TimeSpan

    func isOpen(at time: Timestamp) -> Bool {
      // It began less than its duration ago.
      guard let start = schedule.next(after: time - duration) else { return false }
      return start <= time
    }
  }

  private let allows: Bool
  private let windows: [Window]

  init(_ fields: JSONObject) throws(SyncFailure) {
    switch fields.text("kind") {
    case "allow": allows = true
    case "deny": allows = false
    default: throw SyncFailure("syncWindows.kind must be allow or deny")
    }
    var windows: [Window] = []
    for window in fields.objects("windows") {
      guard let duration = try window.duration("duration"), duration > .zero, duration <= .hours(24 * 366) else {
        throw SyncFailure("each of syncWindows.windows needs a duration, such as 2h")
      }
      let text = window.text("schedule") ?? ""
      do throws(CronSchedule.ParseError) {
        windows.append(Window(schedule: try CronSchedule(text), duration: duration))
      } catch { throw SyncFailure("the schedule \"\(text)\" is invalid: \(error.reason)") }
    }
    self.windows = windows
  }

  package func permit(_ time: Timestamp) -> Bool { windows.contains { $0.isOpen(at: time) } == allows }

  /// The first time from `time` on at which the store may be read, or a time at which to ask again. Nil if there is
  /// none within a year.
  package func next(from time: Timestamp) -> Timestamp? {
    var time = time
    let end = time + .hours(24 * 366)
    // Windows that overlap make several steps necessary.
    for _ in 0..<1000 where time <= end {
      if permit(time) { return time }
      let starts = windows.compactMap { $0.schedule.next(after: time) }
      if allows {
        guard let start = starts.min() else { return nil }
        time = start
      } else {
        // Closed windows end one after the other; each end is a candidate.
        let ends = windows.filter { $0.isOpen(at: time) }.compactMap { window in
          window.schedule.next(after: time - window.duration).map { $0 + window.duration }
        }
        guard let end = ends.max(), end > time else { return nil }
        time = end
      }
    }
    // Many short windows follow each other.
    return time <= end ? time : nil
  }
}
