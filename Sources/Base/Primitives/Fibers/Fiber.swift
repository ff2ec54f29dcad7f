internal import CSystem

/// Processes the events of a carrier. Each fiber has its own worker.
package protocol FiberWorker: AnyObject {
  func serve(_ event: CarrierEvent)
}

/// A thread of control with its own stack. A `Carrier` thread runs its fibers one at a time.
///
/// Code on a fiber looks like code for a thread. While the fiber waits for a `Latch`, its carrier runs other fibers.
/// Other operations that may take long belong into `Blocking.run`, or after `yieldUntilIdle()`. A fiber never changes
/// its carrier, because some libraries keep state for each thread, such as `errno`.
package final class Fiber: @unchecked Sendable {
  // Unchecked because only the carrier's thread changes the state.

  /// The usual size for threads of servers.
  private static let stackBytes = 2 << 20

  unowned let carrier: Carrier
  private var stack: OpaquePointer?
  /// The event to process next. Nil ends the fiber.
  private var event: CarrierEvent?

  /// Nil if there is no memory for another stack.
  init?(carrier: Carrier) {
    self.carrier = carrier
    let argument = Unmanaged.passUnretained(self).toOpaque()
    stack = coffer_fiber_make(
      Self.stackBytes, carrier.mainContext,
      { argument in
        guard let argument else { return }
        Unmanaged<Fiber>.fromOpaque(argument).takeUnretainedValue().run()
      }, argument)
    if stack == nil { return nil }
  }

  deinit { if let stack { coffer_fiber_free(stack) } }

  /// The fiber that runs on the calling thread. Nil on threads that are not carriers.
  package static var current: Fiber? {
    coffer_fiber_current().map { Unmanaged<Fiber>.fromOpaque($0).takeUnretainedValue() }
  }

  /// Suspends the calling fiber until `resume` is called, once for each call of `park`. The carrier runs other fibers.
  package func park() {
    LockedSection.mustBeOutside()
    coffer_fiber_switch(stack, carrier.mainContext)
  }

  /// Ends the fiber's `park`. Any thread can call it, also before the fiber has parked.
  package func resume() { carrier.didResume(self, isLocal: Fiber.current?.carrier === carrier) }

  /// Lets other fibers of the carrier and new events run first. Work that they leave for a common batch is then ready,
  /// such as audit entries. Does nothing on other threads.
  package static func yield() {
    guard let fiber = current else { return }
    fiber.carrier.didYield(fiber)
    fiber.park()
  }

  /// Lets the carrier do its other work first, for a limited time. Call it before computations of some hundred
  /// microseconds, which are too short for another thread. Does nothing on other threads.
  package static func yieldUntilIdle() {
    guard let fiber = current else { return }
    fiber.carrier.willCompute(fiber)
    fiber.park()
  }

  // MARK: For the carrier

  /// Runs the fiber until it parks.
  func enter() {
    coffer_fiber_set_current(Unmanaged.passUnretained(self).toOpaque())
    coffer_fiber_switch(carrier.mainContext, stack)
    coffer_fiber_set_current(nil)
  }

  func enter(with event: CarrierEvent) {
    self.event = event
    enter()
  }

  private func run() {
    let worker = carrier.makeWorker()
    while let event {
      self.event = nil
      worker.serve(event)
      carrier.didFinish(self)
      park()
    }
  }
}
