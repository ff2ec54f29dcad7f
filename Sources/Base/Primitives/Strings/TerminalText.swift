extension Unicode.Scalar {
  /// Whether it can drive a terminal, or reorder what one shows. That includes line ends and tabs.
  package var isControl: Bool { value < 0x20 || (0x7F...0x9F).contains(value) || properties.isBidiControl }
}

extension String {
  /// Has U+FFFD in place of all control characters except tabs.
  package var withControlsReplaced: String {
    String(scalars: unicodeScalars.map { $0.isControl && $0 != "\t" ? "\u{FFFD}" : $0 })
  }

  /// As one word for a shell, in quotes if it needs them.
  package var shellWord: String {
    let isPlain = !isEmpty && utf8.allSatisfy { $0.isASCIIAlphanumeric || "_./:@%+=-".utf8.contains($0) }
    return isPlain ? self : "'" + replacing("'", with: #"'\''"#) + "'"
  }
}
