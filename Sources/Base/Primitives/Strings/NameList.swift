extension [String] {
  /// For a message: "a, b and 3 more".
  package func listed(atMost limit: Int = 20) -> String {
    prefix(limit).joined(separator: ", ") + (count > limit ? " and \(count - limit) more" : "")
  }
}
