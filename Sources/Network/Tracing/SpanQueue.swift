internal import Primitives

/// Spans that wait for the collector. Its size is limited: if the collector is slow, spans are dropped, not requests.
struct SpanQueue: Sendable {
  static let capacity = 2048
  static let batchSize = 512

  private var spans: [PlacedSpan] = []

  var isEmpty: Bool { spans.isEmpty }
  var hasBatch: Bool { spans.count >= Self.batchSize }

  /// Returns false if the queue is full.
  mutating func add(_ span: PlacedSpan) -> Bool {
    guard spans.count < Self.capacity else { return false }
    spans.append(span)
    return true
  }

  /// The oldest spans.
  mutating func takeBatch() -> [PlacedSpan] {
    let batch = Array(spans.prefix(Self.batchSize))
    spans.removeFirst(batch.count)
    return batch
  }
}
