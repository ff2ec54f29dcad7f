extension Bool {
  /// Parses the spellings of Go's `strconv.ParseBool`. Nil for anything else.
  package init?(go text: String) {
    switch text {
    case "1", "t", "T", "true", "TRUE", "True": self = true
    case "0", "f", "F", "false", "FALSE", "False": self = false
    default: return nil
    }
  }
}
