internal import Primitives
internal import SecretMemory

/// The values that replace the placeholders of a statement.
struct PlaceholderValues {
  var dialect: SQLDialect = .postgreSQL
  var name: String
  var password: SecretBytes?
  var expiration: Timestamp?

  /// False if the values are written in the same way in every kind of string.
  var hasQuotesOrBackslashes: Bool { contains { "'\"\\".utf8.contains($0) } }

  /// Replaces the placeholders, each with its value escaped for the quotes in which it stands. Those without a value
  /// are left unchanged.
  func fill(_ statement: String) -> SecretBytes {
    let quotes = StatementQuotes(statement, dialect)
    let pieces = Placeholder.pieces(statement)
    // Nothing can be escaped in dollar quotes. They get a tag that no value contains.
    var tagEnds: Set<Int> = []
    var tagSuffix = ""
    if contains({ $0 == UInt8(ascii: "$") }) {
      for case .placeholder(_, let source) in pieces { tagEnds.formUnion(quotes[source.startIndex].tagEnds) }
      tagSuffix = unusedSuffix(in: statement)
    }
    func write(_ append: (UInt8) -> Void) {
      for piece in pieces {
        switch piece {
        case .text(let bytes):
          for offset in bytes.indices {
            if tagEnds.contains(offset) { tagSuffix.utf8.forEach(append) }
            append(bytes[offset])
          }
        case .placeholder(let identifier, let source):
          guard let value = value(of: Placeholder(identifier: identifier)) else {
            source.forEach(append)
            continue
          }
          let layers = quotes[source.startIndex]
          value.withBytes { bytes in
            for byte in bytes { repeatElement(byte, count: layers.repetitions(of: byte)).forEach(append) }
          }
        }
      }
    }
    // The size comes first, because a buffer that grew would leave a copy of the password in freed memory.
    var count = 0
    write { _ in count += 1 }
    return SecretBytes(count: count) { target in
      var position = 0
      write { byte in
        target[position] = byte
        position += 1
      }
    }
  }

  private func value(of placeholder: Placeholder?) -> SecretBytes? {
    switch placeholder {
    case .name, .username: SecretBytes(copying: name.utf8)
    case .password: password
    case .expiration: expiration.map { SecretBytes(copying: Self.text($0).utf8) }
    case nil: nil
    }
  }

  private func contains(_ isWanted: (UInt8) -> Bool) -> Bool {
    name.utf8.contains(where: isWanted) || password?.withBytes { $0.contains(where: isWanted) } == true
  }

  /// One underscore more than the statement and the values have together.
  private func unusedSuffix(in statement: String) -> String {
    func count(_ bytes: some Sequence<UInt8>) -> Int { bytes.reduce(0) { $1 == UInt8(ascii: "_") ? $0 + 1 : $0 } }
    let inPassword: Int = password?.withBytes { count($0) } ?? 0
    return String(repeating: "_", count: count(statement.utf8) + count(name.utf8) + inPassword + 1)
  }

  /// `2006-01-02 15:04:05+0000`
  private static func text(_ time: Timestamp) -> String {
    let iso = Timestamp(seconds: time.seconds).rfc3339
    return iso.prefix(10) + " " + iso.dropFirst(11).dropLast() + "+0000"
  }
}
