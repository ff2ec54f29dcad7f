internal import HCL
internal import JSONText
internal import Primitives

/// Decodes the text of a policy from a request.
package enum PolicyText {
  /// Decodes base64 (RFC 4648, section 4) if the whole text is valid base64.
  package static func decoded(_ text: String) throws(PolicyError) -> String {
    let decoded = try? Base64.decode(text)
    do { return try InputText.readHCL(decoded ?? Array(text.utf8)) } catch {
      var reason = error.description
      // A plain word can also be valid base64. Report the parser's error in that case.
      if let decoded, error == .notUTF8, !decoded.contains(0) {
        do throws(HCLError) { _ = try HCLParser.parse(String(decoding: decoded, as: UTF8.self)) } catch {
          reason = error.description
        }
      }
      throw PolicyError("failed to parse policy: \(reason)")
    }
  }
}
