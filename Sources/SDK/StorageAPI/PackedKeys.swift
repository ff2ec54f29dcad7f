internal import Glibc
internal import Primitives

/// Keys in byte order that share one buffer. So a key needs no allocation, and a search counts no references.
@usableFromInline
struct PackedKeys: Sendable {
  /// The keys in the order of their insertion, including removed ones.
  private var bytes: [UInt8] = []
  /// Where the keys are in `bytes`, in the order of the keys.
  private var ranges: [Range<Int>] = []
  private var removedBytes: Int = 0

  @usableFromInline
  init() {}

  @usableFromInline
  subscript(index: Int) -> [UInt8] { Array(bytes[ranges[index]]) }

  /// The index of the first key at or after `key`, and whether that one is `key` itself.
  @usableFromInline
  func search(_ key: UnsafeBufferPointer<UInt8>) -> (index: Int, isFound: Bool) {
    bytes.withUnsafeBufferPointer { bytes in
      var low = 0
      var high = ranges.count
      while low < high {
        let middle = (low + high) / 2
        let range = ranges[middle]
        let length = range.upperBound - range.lowerBound
        var order = 0
        if let stored = bytes.baseAddress, let wanted = key.baseAddress {
          order = Int(memcmp(stored + range.lowerBound, wanted, min(length, key.count)))
        }
        if order == 0 { order = length - key.count }
        if order == 0 { return (middle, true) }
        if order < 0 { low = middle + 1 } else { high = middle }
      }
      return (low, false)
    }
  }

  /// - Parameter index: the one that keeps the keys in order.
  @usableFromInline
  mutating func insert(_ key: UnsafeBufferPointer<UInt8>, at index: Int) {
    ranges.insert(bytes.count..<bytes.count + key.count, at: index)
    bytes.append(contentsOf: key)
  }

  @usableFromInline
  mutating func remove(at index: Int) {
    removedBytes += ranges.remove(at: index).count
    if removedBytes > bytes.count / 2 { self = copy(of: ranges[...]) }
  }

  /// Removes the keys from `index` on, and returns them.
  @usableFromInline
  mutating func split(at index: Int) -> PackedKeys {
    let upper = copy(of: ranges[index...])
    self = copy(of: ranges[..<index])
    return upper
  }

  private func copy(of kept: ArraySlice<Range<Int>>) -> PackedKeys {
    var copy = PackedKeys()
    copy.bytes.reserveCapacity(kept.reduce(0) { $0 + $1.count })
    copy.ranges.reserveCapacity(kept.count)
    bytes.withUnsafeBufferPointer { bytes in
      for range in kept { copy.insert(UnsafeBufferPointer(rebasing: bytes[range]), at: copy.ranges.count) }
    }
    return copy
  }
}
