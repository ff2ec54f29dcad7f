internal import Primitives

/// A checksum of a set of records, because LMDB has none. It consists of sums, so a change of one record needs no
/// other record. If only one key or value is damaged, the three sums also tell which record it is.
struct StateChecksum: Equatable, Sendable {
  var keys: UInt64 = 0
  var values: UInt64 = 0
  var products: UInt64 = 0

  init() {}

  /// The checksum of one record.
  init(key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
    keys = Self.hash(key)
    values = Self.hash(value)
    products = keys &* values
  }

  /// An odd number, so that a product loses no bit of the other factor.
  private static func hash(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
    let spread = (UInt64(CRC32C.checksum(bytes)) << 32 | UInt64(bytes.count)) &* 0x9E37_79B9_7F4A_7C15
    return (spread ^ spread >> 31) | 1
  }

  mutating func add(_ other: StateChecksum) {
    keys &+= other.keys
    values &+= other.values
    products &+= other.products
  }

  mutating func subtract(_ other: StateChecksum) {
    keys &-= other.keys
    values &-= other.values
    products &-= other.products
  }

  /// Whether a change of this record's key or value alone causes the difference between two checksums.
  func explains(_ difference: StateChecksum) -> Bool {
    if difference.keys == 0 { return difference.values != 0 && keys &* difference.values == difference.products }
    return difference.values == 0 && values &* difference.keys == difference.products
  }
}
