package import Primitives

extension Timestamp {
  /// Parses `Sun, 06 Nov 1994 08:49:37 GMT`, the form of dates in headers (RFC 9110, section 5.6.7). Nil for any other.
  package init?(httpDate text: String) {
    let parts = text.split(separator: " ").map(String.init)
    let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
    guard parts.count == 6, let month = months.firstIndex(of: parts[2]) else { return nil }
    let number = month < 9 ? "0\(month + 1)" : "\(month + 1)"
    self.init(rfc3339: "\(parts[3])-\(number)-\(parts[1])T\(parts[4])Z")
  }
}
