package import HTTPClientAPI
package import Primitives
package import ServerLogging
package import ServerMetrics

/// Sends a span for each request to a collector of OpenTelemetry, in the background. Requests never wait for it.
package final class Tracer: Sendable {
  private static let interval = TimeSpan.seconds(5)
  /// How long the end of the server may wait for the last spans.
  private static let stopTimeout = TimeSpan.seconds(2)

  private struct State {
    var queue = SpanQueue()
    var isStopped = false
    var hasEnded = false
  }

  private let settings: TracingSettings
  private let version: String
  private let http: any HTTPClient
  private let random: RandomSource
  private let log: Logger
  private let dropped: Counter
  private let state = ConditionLocked(State())
  /// Only the first of several failures is logged.
  private let isFailing = Locked(false)

  package init(
    _ settings: TracingSettings, version: String, http: any HTTPClient, random: RandomSource, log: Logger,
    metrics: MetricsRegistry
  ) {
    self.settings = settings
    self.version = version
    self.http = http
    self.random = random
    self.log = log
    dropped = metrics.counter("vault.traces.dropped_spans")
  }

  // MARK: Recording

  /// - Parameters:
  ///   - traceparent: the request's header; nil if it has none.
  ///   - span: evaluated only if the request is recorded.
  package func record(traceparent: String?, _ span: @autoclosure () -> RequestSpan) {
    let context = traceparent.flatMap { TraceContext($0) }
    let random = random.bytes(24)
    let trace = context?.trace ?? Hex.encode(random[..<16])
    guard isSampled(context, trace) else { return }
    let placed = PlacedSpan(span: span(), trace: trace, id: Hex.encode(random[16...]), parent: context?.parent ?? "")
    let (wasAdded, hasBatch) = state.withLock { ($0.queue.add(placed), $0.queue.hasBatch) }
    if !wasAdded { dropped.increment() }
    // Wakes the thread.
    if hasBatch { state.update { _ in } }
  }

  /// All servers decide the same for the same trace.
  private func isSampled(_ context: TraceContext?, _ trace: String) -> Bool {
    if let context, settings.sampler.followsCaller { return context.isSampled }
    if settings.sampler.ratio >= 1 { return true }
    let last = UInt64(trace.suffix(14), radix: 16) ?? 0
    return Double(last) < settings.sampler.ratio * Double(UInt64(1) << 56)
  }

  // MARK: Sending

  package func start() {
    let thread = BackgroundThread { [self] in
      while !sendNext() {}
      state.update { $0.hasEnded = true }
    }
    thread?.detach()
    if thread == nil { state.update { $0.hasEnded = true } }
  }

  package func stop() {
    state.update { $0.isStopped = true }
    _ = state.wait(atMost: Self.stopTimeout) { $0.hasEnded ? true : nil }
  }

  /// Waits for spans and sends them. Returns true after `stop`.
  private func sendNext() -> Bool {
    _ = state.wait(atMost: Self.interval) { $0.isStopped || $0.queue.hasBatch ? true : nil }
    return sendWaiting()
  }

  /// Sends batches until the queue is empty or one fails. Returns true after `stop`.
  func sendWaiting() -> Bool {
    while true {
      let (batch, isStopped) = state.withLock { ($0.queue.takeBatch(), $0.isStopped) }
      if batch.isEmpty { return isStopped }
      if !send(batch, atMost: isStopped ? min(settings.timeout, Self.stopTimeout) : settings.timeout) {
        return isStopped
      }
    }
  }

  private func send(_ batch: [PlacedSpan], atMost timeout: TimeSpan) -> Bool {
    var request = OutboundRequest(
      "POST", settings.url, headers: [(name: "Content-Type", value: "application/json")],
      body: OTLP.document(batch, resource: settings.resource, version: version))
    for header in settings.headers {
      request.headers.append((header.name, header.value.withBytes { String(decoding: $0, as: UTF8.self) }))
    }
    request.tls.authorityFile = settings.authorityFile
    request.limits.connect = timeout
    request.limits.total = timeout
    request.limits.responseBytes = 1 << 16
    let problem: String
    do throws(HTTPClientError) {
      let response = try http.send(request)
      problem = (200..<300).contains(response.status) ? "" : "status \(response.status)"
    } catch { problem = error.description }
    report(problem, batch.count)
    return problem.isEmpty
  }

  private func report(_ problem: String, _ count: Int) {
    let hasFailed = !problem.isEmpty
    if hasFailed { dropped.increment(by: Double(count)) }
    let isNews = isFailing.withLock { isFailing in
      defer { isFailing = hasFailed }
      return isFailing != hasFailed
    }
    guard isNews else { return }
    if hasFailed {
      log.warn("the collector accepts no traces; dropping them until it does", [("reason", problem)])
    } else {
      log.info("the collector accepts traces again")
    }
  }
}
