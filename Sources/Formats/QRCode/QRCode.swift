internal import CQRencode
internal import Glibc
internal import Primitives

/// A QR code symbol (ISO/IEC 18004) that contains bytes. About 15 % of it can be damaged.
package struct QRCode: Sendable, Equatable {
  /// Modules on a side, without the quiet zone.
  package let side: Int
  private let modules: [Bool]

  /// The smallest symbol that can contain the bytes. Nil without bytes and for more than 2,331.
  package init?(_ content: [UInt8]) {
    guard !content.isEmpty, content.count <= 4096,
      let code = QRcode_encodeData(Int32(content.count), content, 0, QR_ECLEVEL_M)
    else { return nil }
    defer { QRcode_free(code) }
    let side = Int(code.pointee.width)
    self.side = side
    modules = UnsafeBufferPointer(start: code.pointee.data, count: side * side).map { $0 & 1 == 1 }
  }

  /// True for a dark module. Outside the symbol, all modules are light.
  package subscript(row: Int, column: Int) -> Bool {
    guard (0..<side).contains(row), (0..<side).contains(column) else { return false }
    return modules[row * side + column]
  }
}
