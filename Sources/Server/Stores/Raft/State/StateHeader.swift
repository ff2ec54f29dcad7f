internal import Consensus
internal import Primitives
internal import StorageAPI

/// The last record of the state database. Each transaction writes it.
///
///      0  8  index of the last entry in the state
///      8  8  its term
///     16  8  number of the last layer of long keys
///     24 24  checksum of all other records
///     48  8  only while a step is incomplete: the index of its last entry
///    end  4  CRC-32C of the bytes before
///
/// Older versions read and write only the first 24 bytes, so they never leave an outdated checksum.
struct StateHeader {
  static let key: [UInt8] = [2]

  var extent: StateExtent = .start
  var layers: UInt64 = 0
  var checksum: StateChecksum?

  init() {}

  /// Nil if the record is damaged.
  init?(_ record: UnsafeRawBufferPointer) {
    func number(_ place: Int) -> UInt64 { record.field(UInt64.self, at: 8 * place) ?? 0 }
    extent = StateExtent(LogPosition(index: number(0), term: number(1)))
    layers = number(2)
    if record.count == 24 { return }
    var sums = StateChecksum()
    sums.keys = number(3)
    sums.values = number(4)
    sums.products = number(5)
    checksum = sums
    if record.count == 60 { extent.beginStep(to: number(6)) }
    guard encoded.elementsEqual(record) else { return nil }
  }

  var encoded: [UInt8] {
    var record: [UInt8] = []
    for number in [extent.position.index, extent.position.term, layers] { record.appendField(number) }
    guard let checksum else { return record }
    for number in [checksum.keys, checksum.values, checksum.products] { record.appendField(number) }
    if let index = extent.partialIndex { record.appendField(index) }
    record.appendField(CRC32C.checksum(record))
    return record
  }
}
