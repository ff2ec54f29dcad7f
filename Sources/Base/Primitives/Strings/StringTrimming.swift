// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension String {
  /// Removes Unicode white space (the property `White_Space`: CR, LF, NEL, NBSP and others) at both ends. It compares
  /// scalars, because `Character` combines "\r\n", and also a space with an accent after it.
  public func trimmingWhitespace() -> String {
    // Most texts begin and end with visible ASCII, and need neither Unicode's tables nor a copy.
    let visible: ClosedRange<UInt8> = 0x21...0x7E
    if visible.contains(utf8.first ?? 0), visible.contains(utf8.last ?? 0) { return self }
    return Substring(self).trimmingWhitespace()
  }

  /// An address or a folder to which a path can be added.
  public var withoutTrailingSlash: String { hasSuffix("/") ? String(dropLast()) : self }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Substring {
  public func trimmingWhitespace() -> String {
    String(unicodeScalars.trimming { $0.properties.isWhitespace })
  }
}

extension BidirectionalCollection {
  /// Without the matching elements at both ends.
  @inlinable
  public func trimming(while isTrimmed: (Element) -> Bool) -> SubSequence {
    var rest = drop(while: isTrimmed)
    while let last = rest.last, isTrimmed(last) { rest.removeLast() }
    return rest
  }
}

extension StringProtocol where SubSequence == Substring {
  /// Without this character at both ends.
  package func trimming(_ character: Unicode.Scalar) -> String {
    String(self[...].unicodeScalars.trimming { $0 == character })
  }

  /// For formats in which other white space belongs to the value.
  package func trimmingASCIIWhitespace() -> String {
    String(Substring(self[...].utf8.trimming { $0.isASCIIWhitespace }))
  }
}
