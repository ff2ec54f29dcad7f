/// A growing buffer for responses and log entries. It has one owner and no reference count. An array checks its
/// reference count at each append, which makes it slower.
public struct ByteBuffer: ~Copyable, @unchecked Sendable {
  // Unchecked because no other object has the pointer.
  @usableFromInline
  var base: UnsafeMutablePointer<UInt8>
  @usableFromInline
  var capacity: Int
  @usableFromInline
  var used = 0
  @inlinable public var count: Int { used }

  public init(reserving capacity: Int = 256) {
    self.capacity = max(16, capacity)
    base = .allocate(capacity: self.capacity)
  }

  deinit { base.deallocate() }

  /// A copy of the content.
  public var bytes: [UInt8] { Array(UnsafeBufferPointer(start: base, count: used)) }

  /// The content as text.
  public var string: String { String(decoding: UnsafeBufferPointer(start: base, count: used), as: UTF8.self) }

  public func withBytes<R, E: Error>(_ body: (UnsafeBufferPointer<UInt8>) throws(E) -> R) throws(E) -> R {
    try body(UnsafeBufferPointer(start: base, count: used))
  }

  @inlinable
  public mutating func append(_ byte: UInt8) {
    if used == capacity { grow(1) }
    base[used] = byte
    used &+= 1
  }

  @inlinable
  public mutating func append(_ bytes: UnsafeBufferPointer<UInt8>) {
    guard let source = bytes.baseAddress else { return }
    if capacity &- used < bytes.count { grow(bytes.count) }
    (base + used).update(from: source, count: bytes.count)
    used &+= bytes.count
  }

  @inlinable
  public mutating func append(_ text: StaticString) {
    let length = text.utf8CodeUnitCount
    if capacity &- used < length { grow(length) }
    (base + used).update(from: text.utf8Start, count: length)
    used &+= length
  }

  @inlinable
  public mutating func append(_ bytes: [UInt8]) { bytes.withUnsafeBufferPointer { append($0) } }

  @inlinable
  public mutating func append(_ text: String) {
    // Strings from the network are contiguous. Only others need a copy.
    if text.utf8.withContiguousStorageIfAvailable({ append($0) }) == nil {
      for byte in text.utf8 { append(byte) }
    }
  }

  @inlinable
  public mutating func append(scalar: Unicode.Scalar) { UTF8.encode(scalar) { append($0) } }

  /// Calls `body` with space for `count` bytes. `body` returns how many it wrote.
  @inlinable
  public mutating func append(upTo count: Int, _ body: (UnsafeMutablePointer<UInt8>) -> Int) {
    if capacity &- used < count { grow(count) }
    used &+= min(count, max(0, body(base + used)))
  }

  public mutating func append(decimal value: Int64) {
    append(upTo: 20) { space in
      var rest = value.magnitude
      var at = 20
      withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 20) { digits in
        repeat {
          at &-= 1
          digits[at] = 48 &+ UInt8(truncatingIfNeeded: rest % 10)
          rest /= 10
        } while rest > 0
        if value < 0 {
          at &-= 1
          digits[at] = UInt8(ascii: "-")
        }
        for index in at..<20 { space[index &- at] = digits[index] }
      }
      return 20 &- at
    }
  }

  /// Removes everything after the first `count` bytes.
  public mutating func truncate(to count: Int) { used = max(0, min(used, count)) }

  @usableFromInline
  mutating func grow(_ more: Int) {
    let newCapacity = max(capacity &* 2, used &+ more)
    let larger = UnsafeMutablePointer<UInt8>.allocate(capacity: newCapacity)
    larger.update(from: base, count: used)
    base.deallocate()
    base = larger
    capacity = newCapacity
  }
}
