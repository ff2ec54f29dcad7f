internal import Primitives

/// A cache of keys that approximates LRU with two generations, each with half of the limit. A key that is used moves to
/// the young generation. When that is full, it replaces the old one.
struct KeyCache: Sendable {
  /// 0 for no limit.
  private var limit: Int
  private var young: StringMap<LoadedKey> = [:]
  private var old: StringMap<LoadedKey> = [:]

  init(limit: Int) { self.limit = limit }

  var count: Int { young.count + old.keys.filter { young[$0] == nil }.count }

  mutating func setLimit(_ limit: Int) {
    self.limit = limit
    if limit > 0 {
      young = [:]
      old = [:]
    }
  }

  mutating func find(_ name: String) -> LoadedKey? {
    if let key = young[name] { return key }
    guard let key = old[name] else { return nil }
    insert(key)
    return key
  }

  mutating func insert(_ key: LoadedKey) {
    young[key.name] = key
    if limit > 0 && young.count >= max(1, limit / 2) {
      old = young
      young = [:]
    }
  }

  mutating func remove(_ name: String) {
    young[name] = nil
    old[name] = nil
  }
}
