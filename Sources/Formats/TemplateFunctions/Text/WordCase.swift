internal import GoTemplate
internal import Primitives

/// Names in the styles of programming languages: `first_name`, `FirstName`.
enum WordCase {
  private static func isConnector(_ scalar: UnicodeScalar) -> Bool { scalar == " " || scalar == "_" || scalar == "-" }

  /// `HTTPServer` is `http_server`. Digits belong to the word before them, unless small letters follow: `http_2xx`.
  static func snake(_ text: [UInt8], connector: UnicodeScalar) -> ByteString {
    let scalars = UTF8Decoding.scalars(text)
    var out: [UInt8] = []
    var at = 0
    /// Whether a word ended directly before this position.
    var followsWord = false
    while at < scalars.count {
      let end = wordEnd(scalars, at)
      if end == at {
        UTF8Decoding.append(isConnector(scalars[at]) ? connector : scalars[at], to: &out)
        followsWord = false
        at += 1
        continue
      }
      if followsWord { UTF8Decoding.append(connector, to: &out) }
      for scalar in scalars[at..<end] { UTF8Decoding.append(scalar.lower, to: &out) }
      followsWord = true
      at = end
    }
    return ByteString(out)
  }

  /// The end of the word that begins here; the position itself if there is none.
  private static func wordEnd(_ scalars: [UnicodeScalar], _ start: Int) -> Int {
    func end(from start: Int, _ belongs: (UnicodeScalar) -> Bool) -> Int {
      scalars[start...].firstIndex { !belongs($0) } ?? scalars.count
    }
    if scalars[start].isDigit { return end(from: start) { $0.isDigit || $0.isLower } }
    var at = start
    if scalars[start].isUpper {
      at = end(from: start) { $0.isUpper }
      let isFollowed = at < scalars.count && scalars[at].isLower
      // The last capital of "HTTPServer" begins the next word.
      if isFollowed, at - start > 1 { return at - 1 }
      if isFollowed { at = end(from: at) { $0.isLower } }
    } else if scalars[start].isLower {
      at = end(from: start) { $0.isLower }
    } else {
      return end(from: start) { $0.isLetter && !$0.isUpper && !$0.isLower }
    }
    let digits = end(from: at) { $0.isDigit }
    return digits < scalars.count && scalars[digits].isLower ? at : digits
  }

  /// `http_server` is `HttpServer`. A word of capitals becomes small.
  static func camel(_ text: [UInt8]) -> ByteString {
    let scalars = UTF8Decoding.scalars(text)
    var out: [UInt8] = []
    var at = 0
    while at < scalars.count {
      let connectors = scalars[at...].prefix(while: isConnector)
      let isLast = at + connectors.count == scalars.count
      // One connector between two words disappears.
      for connector in connectors.dropFirst(at > 0 && !isLast ? 1 : 0) { UTF8Decoding.append(connector, to: &out) }
      if at == 0, isLast, let connector = connectors.first { UTF8Decoding.append(connector, to: &out) }
      at += connectors.count
      guard at < scalars.count else { break }
      let word = scalars[at...].prefix { !isConnector($0) }
      UTF8Decoding.append(scalars[at].upper, to: &out)
      let capitals = scalars[at].isUpper ? word.dropFirst().prefix { $0.isUpper }.count : 0
      for (index, scalar) in word.dropFirst().enumerated() {
        UTF8Decoding.append(index < capitals ? scalar.lower : scalar, to: &out)
      }
      at += word.count
    }
    return ByteString(out)
  }

  /// Go's `strings.Title`: a letter after anything but a letter, digit or underscore becomes a capital.
  static func title(_ text: [UInt8]) -> ByteString {
    var previous: UnicodeScalar = " "
    return ByteSearch.map(text) { scalar in
      defer { previous = scalar }
      let continues =
        previous.isASCII ? previous.isLetter || previous.isDigit || previous == "_" : !previous.properties.isWhitespace
      return continues ? scalar : scalar.title
    }
  }

  /// Changes the first character of each word between white space.
  static func words(_ text: [UInt8], _ transform: (UnicodeScalar) -> UnicodeScalar) -> ByteString {
    var isStart = true
    return ByteSearch.map(text) { scalar in
      defer { isStart = scalar.properties.isWhitespace }
      return isStart ? transform(scalar) : scalar
    }
  }

  static func swapped(_ text: [UInt8]) -> ByteString {
    ByteSearch.map(text) { $0.isUpper ? $0.lower : $0.isLower ? $0.upper : $0 }
  }

  /// The first byte of each word. Go takes it for a character of its own.
  static func initials(_ text: [UInt8]) -> ByteString {
    var out: [UInt8] = []
    var isStart = true
    UTF8Decoding.forEach(text) { scalar, range in
      let isSpace = scalar.properties.isWhitespace
      if isStart, !isSpace { UTF8Decoding.append(UnicodeScalar(text[range.lowerBound]), to: &out) }
      isStart = isSpace
    }
    return ByteString(out)
  }
}
