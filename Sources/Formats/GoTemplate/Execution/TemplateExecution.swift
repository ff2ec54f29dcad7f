internal import Glibc
internal import Primitives

/// The rendering of a template, as functions see it: they charge their work to its limits, and can render other
/// templates of the set.
package final class TemplateExecution {
  private let templates: TemplateSet
  private let limits: TemplateLimits
  private(set) var steps = 0
  private let start = TemplateExecution.processorNanoseconds()
  /// The number of steps at which the clock is read next.
  private var nextReading = TemplateExecution.stepsBetweenReadings
  private var memory = 0
  private var depth = 0
  private var growth = 0
  private var states: StringMap<any Sendable> = [:]
  /// The syntax that was evaluated last. Errors name it, as Go's do.
  var current: (offset: Int, description: () -> String) = (0, { "" })
  /// The first actions that have printed `<no value>`, as the template has them, such as `.Data.user`.
  package private(set) var missingValues: [String] = []
  /// How often functions have made a text of a missing value, as `urlquery` does.
  private(set) var printedNulls = 0

  package init(_ templates: TemplateSet = TemplateSet(), _ limits: TemplateLimits = .default) {
    self.templates = templates
    self.limits = limits
  }

  /// Renders another template of the set (`executeTemplate`). The limits are shared.
  package func render(_ template: String, _ data: TemplateValue) throws(TemplateError) -> ByteString {
    guard let parsed = templates[template] else {
      throw TemplateError("template: no template \(GoQuote.quote(template.utf8)) associated with template")
    }
    let outer = current
    defer { current = outer }
    var evaluator = Evaluator(parsed, templates, self, data)
    try evaluator.run()
    return ByteString(evaluator.output)
  }

  /// What a function keeps until the rendering ends. All its calls get the same value.
  package func state<State: Sendable>(_ name: String, _ make: () -> State) -> State {
    if let state = states[name] as? State { return state }
    let state = make()
    states[name] = state
    return state
  }

  /// For functions that make a text of any value.
  package func notePrinting(_ values: some Sequence<TemplateValue>) {
    if values.contains(where: \.isNull) { printedNulls += 1 }
  }

  func noteMissing(_ action: Pipeline) throws(TemplateError) {
    guard missingValues.count < 10 else { return }
    let text = action.description
    try spend(steps: text.utf8.count)
    if !missingValues.contains(text) { missingValues.append(text) }
  }

  // MARK: Limits

  /// Charges work, before it is done. A step takes about 50 nanoseconds.
  package func spend(steps count: Int) throws(TemplateError) {
    steps = steps.addingReportingOverflow(count).partialValue
    guard count >= 0, steps >= 0, steps <= limits.steps else { throw TemplateError("the template takes too long") }
    guard steps >= nextReading else { return }
    guard time <= limits.time else { throw TemplateError("the template takes too long") }
    nextReading = steps + Self.stepsBetweenReadings
  }

  private static let stepsBetweenReadings = 1024

  /// The processor time so far.
  var time: TimeSpan { TimeSpan(nanoseconds: Self.processorNanoseconds() - start) }

  private static func processorNanoseconds() -> Int64 {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
  }

  package var freeBytes: Int { memory < 0 ? 0 : max(0, limits.memoryBytes - memory) }

  /// Demands free memory for a short time, or for a result that is charged when its size is known.
  package func reserve(bytes: Int) throws(TemplateError) {
    // Failing in `allocate` also fails all later work, in case a function hides the error.
    if bytes > freeBytes { try allocate(bytes: bytes) }
  }

  /// Charges memory, before it is allocated.
  package func allocate(bytes: Int) throws(TemplateError) {
    memory = memory.addingReportingOverflow(bytes).partialValue
    guard bytes >= 0, memory >= 0, memory <= limits.memoryBytes else {
      throw TemplateError("the template needs too much memory")
    }
    try spend(steps: 1 + bytes / 64)
  }

  func checkOutput(_ bytes: Int) throws(TemplateError) {
    guard bytes <= limits.outputBytes else { throw TemplateError("the output is too long") }
  }

  /// Begins a level of recursion, for all code that descends into templates or values. `leave()` ends it.
  package func enter() throws(TemplateError) {
    guard depth < limits.nesting else { throw TemplateError("exceeded maximum template depth (\(limits.nesting))") }
    depth += 1
  }

  package func leave() { depth -= 1 }

  /// Lists and maps free their elements by recursion, so their depth is limited, too.
  func check(_ value: TemplateValue) throws(TemplateError) {
    guard value.height <= limits.nesting else { throw TemplateError("lists and maps are nested too deeply") }
  }

  /// - Parameter growth: by how much the map becomes higher. The sum limits the depth of all maps, because the maps
  ///   that contain this one don't learn of the change.
  func checkNesting(of value: TemplateValue, in map: TemplateMap, growth levels: Int) throws(TemplateError) {
    growth += max(0, levels)
    guard growth <= 10 * limits.nesting else { throw TemplateError("lists and maps are nested too deeply") }
    guard try !contains(map, in: value) else { throw TemplateError("a map cannot contain itself") }
  }

  private func contains(_ map: TemplateMap, in value: TemplateValue) throws(TemplateError) -> Bool {
    try enter()
    defer { leave() }
    try spend(steps: 1)
    switch value {
    case .list(let list) where list.height > 1:
      for element in list.values where try contains(map, in: element) { return true }
    case .map(let other):
      if other === map { return true }
      for element in other.entries.values where element.height > 0 {
        if try contains(map, in: element) { return true }
      }
    default: break
    }
    return false
  }
}
