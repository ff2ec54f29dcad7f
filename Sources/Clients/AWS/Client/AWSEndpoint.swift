internal import Primitives

/// An address that somebody has set instead of that of AWS.
package enum AWSEndpoint {
  /// The URL without a slash at its end. As in the libraries of AWS, HTTPS is the default.
  package static func url(_ text: String) -> String {
    (text.contains("://") ? text : "https://" + text).withoutTrailingSlash
  }

  /// An empty text is valid, and stands for the address of AWS.
  package static func isValid(_ text: String) -> Bool {
    if text.isEmpty { return true }
    let parts = ParsedURL(url(text))
    guard parts.isHTTP, parts.authority != "" || parts.path.isEmpty else { return false }
    return text.utf8.allSatisfy { $0.isASCIIGraphic && !"?#@".utf8.contains($0) }
  }
}
