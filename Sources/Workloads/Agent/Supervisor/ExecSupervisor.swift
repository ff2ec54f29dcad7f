internal import Primitives

/// Decides when the program of the stanza `exec` is started, stopped and started again.
///
/// This type does nothing itself: its owner does what `next` says and reports what happened.
struct ExecSupervisor: Sendable {
  enum Action: Sendable, Equatable {
    /// With these variables. Report `exited` when the program has ended.
    case start(StringMap<String>)
    case signal(Int32)
    case kill
    /// The agent ends, too.
    case exit(Int32)
    case wait(until: Timestamp?)
  }

  private enum Phase: Equatable {
    case waiting
    case running
    /// The program should end before `deadline`.
    case stopping(deadline: Timestamp)
    case killed
    case ended(Int32)
  }

  /// Several secrets often change at the same time.
  private static let quietPeriod = TimeSpan.seconds(2)
  private static let stopTimeout = TimeSpan.seconds(30)

  private let restartsOnChange: Bool
  private let stopSignal: Int32
  private var phase = Phase.waiting
  private var variables: StringMap<String> = [:]
  private var changeDue: Timestamp?
  private var isEnding = false

  init(_ configuration: ExecConfiguration) {
    restartsOnChange = configuration.restartsOnChange
    stopSignal = configuration.stopSignal
  }

  mutating func next(at now: Timestamp) -> Action {
    switch phase {
    case .waiting:
      if isEnding {
        phase = .ended(0)
        return .exit(0)
      }
      guard !variables.isEmpty else { return .wait(until: nil) }
      phase = .running
      changeDue = nil
      return .start(variables)
    case .running:
      if isEnding || changeDue.map({ $0 <= now }) ?? false {
        changeDue = nil
        phase = .stopping(deadline: now + Self.stopTimeout)
        return .signal(stopSignal)
      }
      return .wait(until: changeDue)
    case .stopping(let deadline):
      if deadline > now { return .wait(until: deadline) }
      phase = .killed
      return .kill
    case .killed: return .wait(until: nil)
    case .ended(let status): return .exit(status)
    }
  }

  /// - Parameter new: all variables at first, and later those that were rendered again.
  mutating func rendered(_ new: StringMap<String>, at now: Timestamp) {
    if new.allSatisfy({ variables[$0.key] == $0.value }) { return }
    variables.merge(new) { $1 }
    if phase == .running && restartsOnChange { changeDue = now + Self.quietPeriod }
  }

  /// The program has ended. If nobody wanted that, the agent ends with the same status.
  mutating func exited(_ status: Int32) {
    switch phase {
    case .stopping, .killed: phase = isEnding ? .ended(status) : .waiting
    default: phase = .ended(status)
    }
  }

  /// The agent is to end.
  mutating func stop() { isEnding = true }
}
