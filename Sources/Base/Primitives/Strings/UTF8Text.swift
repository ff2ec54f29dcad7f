extension String {
  /// Decodes UTF-8 (RFC 3629). Nil if it is invalid. `String(validating:as:)` does the same, but looks up types at run
  /// time, which takes several times as long for short strings.
  package init?(utf8Bytes bytes: UnsafeBufferPointer<UInt8>) {
    var allBits: UInt8 = 0
    for byte in bytes { allBits |= byte }
    if allBits < 0x80 {
      self = String(decoding: bytes, as: UTF8.self)
    } else {
      self.init(validating: bytes, as: UTF8.self)
    }
  }
}
