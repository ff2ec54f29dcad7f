package import Primitives

/// How much a rendering may use. Templates are written by people who must not be able to stop the program.
package struct TemplateLimits: Sendable {
  /// Units of work of about 50 nanoseconds.
  package var steps = 50_000_000
  /// Processor time. Steps are estimates, and this ends a rendering for which they are much too low.
  package var time = TimeSpan.seconds(10)
  package var outputBytes = 16 << 20
  /// The sum of all values that the rendering creates.
  package var memoryBytes = 256 << 20
  /// The depth of blocks, of templates that call templates, and of nested values. Each level takes some kilobytes of
  /// the stack.
  package var nesting = 200

  package init() {}
  package static let `default` = TemplateLimits()
}

/// What the templates of one object may use together.
package struct TemplateBudget: Sendable {
  /// Some functions make keys, each of which takes many steps.
  private var steps = 5 * TemplateLimits.default.steps
  private var time = TimeSpan.seconds(20)
  private var outputBytes = TemplateLimits.default.outputBytes

  package init() {}

  /// For the next template.
  var limits: TemplateLimits {
    var limits = TemplateLimits.default
    limits.steps = min(limits.steps, steps)
    limits.time = min(limits.time, time)
    limits.outputBytes = min(limits.outputBytes, outputBytes)
    return limits
  }

  mutating func spend(steps: Int, time: TimeSpan, outputBytes: Int) {
    self.time = TimeSpan(nanoseconds: self.time.nanoseconds - time.nanoseconds)
    self.steps -= steps
    self.outputBytes -= outputBytes
  }
}
