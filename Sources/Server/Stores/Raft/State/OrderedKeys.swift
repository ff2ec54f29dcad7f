internal import Primitives
internal import StorageAPI

/// Finds the keys of a view in ascending order. It remembers the next key of each layer, because most layers have no
/// keys in the range that a caller reads.
struct OrderedKeys {
  private let view: LayeredView
  private let prefix: [UInt8]
  /// For each layer, and then for the state below them.
  private var heads: [Head]

  private enum Head {
    case unknown
    case end
    case entry(Entry)
  }

  /// `isLive` is false if the layer deletes the key.
  private typealias Entry = (key: [UInt8], isLive: Bool)

  /// - Parameter prefix: the search ends behind the keys with it, so deletions elsewhere cost nothing.
  init(_ view: LayeredView, prefix: [UInt8] = []) {
    self.view = view
    self.prefix = prefix
    heads = Array(repeating: .unknown, count: view.layers.count + 1)
  }

  /// The first key at or after `start`, which must not be smaller than the prefix, or than in earlier calls.
  mutating func first(from start: [UInt8]) throws(StoreError) -> [UInt8]? {
    var position = start
    while true {
      var nearest: Entry?
      for level in heads.indices {
        guard let entry = try head(of: level, from: position) else { continue }
        // Newer layers come first, so they win for equal keys.
        if let nearest, !KeyOrder.isBefore(entry.key, nearest.key) { continue }
        nearest = entry
      }
      guard let nearest else { return nil }
      if nearest.isLive { return nearest.key }
      position = nearest.key + [0]
    }
  }

  private mutating func head(of level: Int, from start: [UInt8]) throws(StoreError) -> Entry? {
    switch heads[level] {
    case .end: return nil
    case .entry(let entry) where !KeyOrder.isBefore(entry.key, start): return entry
    case .entry, .unknown:
      let entry = try search(level, from: start)
      heads[level] = entry.map { .entry($0) } ?? .end
      return entry
    }
  }

  /// The first entry of one layer, or of the state below all layers, that no newer layer has deleted by its prefix.
  private func search(_ level: Int, from start: [UInt8]) throws(StoreError) -> Entry? {
    let layers = view.layers
    var position = start
    while true {
      let candidate: Entry?
      if level < layers.count {
        candidate = layers[level].entries.first(from: position).map { ($0.key, $0.value != nil) }
      } else {
        candidate = try view.state.firstKey(from: position).map { ($0, true) }
      }
      guard let candidate, KeyOrder.isPrefix(prefix, of: candidate.key) else { return nil }
      var deletedPrefix: [UInt8]?
      for layer in layers[..<min(level, layers.count)] where deletedPrefix == nil {
        deletedPrefix = layer.deletedPrefix(covering: candidate.key)
      }
      guard let deletedPrefix else { return candidate }
      guard let next = KeyRange.end(ofPrefix: deletedPrefix) else { return nil }
      position = next
    }
  }
}
