import Primitives
import WorkloadAccess

/// Runs the threads of event streams one at a time, and only while the simulation's own thread waits. So the random
/// seed alone determines a simulation's course.
final class Lockstep: Sendable {
  typealias Gate = ConditionLocked<Bool>

  private let isBusy = ConditionLocked(false)

  /// Background work for the simulated client: tasks run on their caller's thread, and each stream gets a thread that
  /// runs in lockstep.
  var background: BackgroundWork {
    BackgroundWork(
      startTask: { _ in false },
      startStream: { [self] work in
        isBusy.update { $0 = true }
        BackgroundThread { [self] in
          work()
          isBusy.update { $0 = false }
        }?.detach()
        _ = isBusy.wait { $0 ? nil : true }
        return true
      })
  }

  /// Suspends the calling thread, which serves a simulated event stream, and hands control back to the simulation,
  /// until that calls `resume` with the same gate.
  func park(at gate: Gate) {
    isBusy.update { $0 = false }
    _ = gate.wait { isOpen -> Bool? in
      defer { isOpen = false }
      return isOpen ? true : nil
    }
  }

  /// Lets the thread of a simulated event stream that is parked at the gate run, and returns when it has parked again
  /// or ended.
  func resume(_ gate: Gate) {
    isBusy.update { $0 = true }
    gate.update { $0 = true }
    _ = isBusy.wait { $0 ? nil : true }
  }
}
