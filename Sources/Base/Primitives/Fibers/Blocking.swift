/// Runs operations that can block a thread for long: waiting for other systems, and computations that take
/// milliseconds.
package enum Blocking {
  /// On a fiber, runs the body on another thread, while the carrier runs other fibers. On any other thread, runs it
  /// directly.
  package static func run<R, E: Error>(_ body: () throws(E) -> R) throws(E) -> R {
    LockedSection.mustBeOutside()
    guard let fiber = Fiber.current else { return try body() }
    if let result = try onThread(of: fiber, body) { return result }
    // No thread is available, so the carrier's other fibers have to wait.
    return try body()
  }

  /// Like `run`, for a body that waits for another system, which may respond late or never.
  /// - Returns: nil if too many fibers wait for other systems, or if no thread is available. The body has not run then.
  package static func callOut<R, E: Error>(_ body: () throws(E) -> R) throws(E) -> R? {
    LockedSection.mustBeOutside()
    guard let fiber = Fiber.current else { return try body() }
    guard fiber.carrier.beginCallingOut() else { return nil }
    defer { fiber.carrier.endCallingOut() }
    return try onThread(of: fiber, body)
  }

  // `withoutActuallyEscaping` puts the length of this file's path into the program. Builds must not depend on it.
  #sourceLocation(file:"fixed",line:1)
  /// Nil if no thread is available. The body has not run then.
  static func onThread<R, E: Error>(of fiber: Fiber, _ body: () throws(E) -> R) throws(E) -> R? {
    let result = withoutActuallyEscaping(body) { body -> Result<R, E>? in
      let work = Work<R, E>(body)
      let isStarted = fiber.carrier.helpers.run {
        work.perform()
        fiber.resume()
      }
      if isStarted { fiber.park() }
      return work.takeResult()
    }
    return try result?.get()
  }
  #sourceLocation()

  /// Unchecked because the waiting fiber and the working thread never use it at the same time.
  private final class Work<R, E: Error>: @unchecked Sendable {
    private var body: (() throws(E) -> R)?
    private var result: Result<R, E>?

    init(_ body: @escaping () throws(E) -> R) { self.body = body }

    func perform() {
      guard let body else { return }
      do throws(E) { result = .success(try body()) } catch { result = .failure(error) }
    }

    /// Nil if the body has not run.
    func takeResult() -> Result<R, E>? {
      body = nil
      return result
    }
  }
}
