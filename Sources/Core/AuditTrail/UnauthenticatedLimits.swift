internal import Primitives

/// What the entries of a caller without a valid token may contain. Anybody can send such requests, and a full volume
/// stops the server. `docs/reference/subjects/audit-devices.md` states these numbers.
enum UnauthenticatedLimits {
  /// For each text, as it is written.
  static let textBytes = 256
  /// For the values of a header, and for warnings.
  static let listCount = 2
  /// For the data of a request or a response, as it is written.
  static let dataBytes = 2048

  static func cut(_ text: String) -> String {
    // JSON can need six bytes for one character.
    let escapedBytes = 6
    if text.utf8.count <= textBytes / escapedBytes { return text }
    var kept = String.UnicodeScalarView()
    var bytes = 0
    for scalar in text.unicodeScalars {
      bytes += (0x20..<0x7F).contains(scalar.value) && !"\"\\<>&".unicodeScalars.contains(scalar) ? 1 : escapedBytes
      if bytes > textBytes { return String(kept) + "..." }
      kept.append(scalar)
    }
    return text
  }
}
