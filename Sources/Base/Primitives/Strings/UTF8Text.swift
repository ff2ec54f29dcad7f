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

  /// The same as `String(UnicodeScalarView(scalars))`, which is not specialised and so is slow.
  @inlinable
  public init(scalars: some Sequence<Unicode.Scalar>) {
    var bytes = ByteBuffer(reserving: scalars.underestimatedCount)
    for scalar in scalars { bytes.append(scalar: scalar) }
    self = bytes.string
  }

  /// The text that a C function has written to a buffer.
  package init(nullTerminated buffer: [CChar]) {
    self.init(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}

extension Collection<UInt8> {
  /// Some editors begin files in UTF-8 with this mark.
  @inlinable
  public var withoutByteOrderMark: SubSequence { dropFirst(first == 0xEF && starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0) }
}

extension String {
  package var withoutByteOrderMark: String { String(Substring(utf8.withoutByteOrderMark)) }
}
