// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension String {
  /// Removes Unicode white space (the property `White_Space`: CR, LF, NEL, NBSP and others) at both ends. It compares
  /// scalars, because `Character` combines "\r\n", and also a space with an accent after it.
  public func trimmingWhitespace() -> String { Substring(self).trimmingWhitespace() }

  /// An address or a folder to which a path can be added.
  public var withoutTrailingSlash: String { hasSuffix("/") ? String(dropLast()) : self }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Substring {
  public func trimmingWhitespace() -> String {
    let scalars = unicodeScalars
    guard let first = scalars.firstIndex(where: { !$0.properties.isWhitespace }),
      let last = scalars.lastIndex(where: { !$0.properties.isWhitespace })
    else { return "" }
    return String(scalars[first...last])
  }
}
