internal import Primitives

/// Names in a cluster (RFC 1123).
enum KubernetesName {
  static func isValid(_ name: String) -> Bool {
    !name.isEmpty && name.utf8.count <= 253 && isLetterOrDigit(name.utf8.first ?? 0)
      && isLetterOrDigit(name.utf8.last ?? 0)
      && name.utf8.allSatisfy { isLetterOrDigit($0) || "-.".utf8.contains($0) }
  }

  /// Whether the text can be the name of an entry in a Secret.
  static func isDataKey(_ key: String) -> Bool {
    !key.isEmpty && key.utf8.count <= 253 && key != "." && !key.hasPrefix("..")
      && key.utf8.allSatisfy { byte in
        isLetterOrDigit(byte) || (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) || "-._".utf8.contains(byte)
      }
  }

  private static func isLetterOrDigit(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"): true
    default: false
    }
  }
}
