internal import Glibc

/// The texts for values of `errno`.
package enum SystemError {
  /// As the C library writes it: `No such file or directory`.
  package static func text(_ code: Int32) -> String { strerror(code).map { String(cString: $0) } ?? "error \(code)" }

  /// As Go, and so Vault, writes it: `no such file or directory`.
  package static func goText(_ code: Int32) -> String {
    let text = text(code)
    return text.prefix(1).lowercased() + text.dropFirst()
  }
}
