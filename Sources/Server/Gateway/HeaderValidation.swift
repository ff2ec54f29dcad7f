internal import EngineAPI
internal import HTTPServer
internal import Primitives

/// Validates rarely used headers. An invalid value gets an error instead of being ignored.
enum HeaderValidation {
  /// Each node serves these paths itself, so these headers do not matter there.
  private static let exemptPaths: StringSet = [
    "sys/health", "sys/init", "sys/leader", "sys/seal", "sys/seal-backend-status", "sys/seal-status", "sys/unseal",
  ]

  /// - Throws: status 400 for an invalid value, and for a request to forward, which no configuration allows.
  static func check(_ headers: HTTPHeaders, path: String) throws(EngineError) {
    if let text = headers["x-vault-forward"], !text.isEmpty, !exemptPaths.contains(path) {
      throw .invalid("forwarding via header X-Vault-Forward disabled in configuration")
    }
    if let first = headers["x-vault-mfa"], first.contains(":") {
      for text in headers.values("x-vault-mfa") where !exemptPaths.contains(path) { try checkFactor(text) }
    }
    if let text = headers["x-vault-policy-override"], !text.isEmpty, Coercion.parseBool(text) == nil,
      !exemptPaths.contains(path)
    {
      throw .invalid(
        "failed to parse X-Vault-Policy-Override header: strconv.ParseBool: parsing \"\(text)\": invalid syntax")
    }
  }

  /// The format is `METHOD:PASSCODE`, with the method's name or ID.
  private static func checkFactor(_ text: String) throws(EngineError) {
    let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    guard parts.count == 2, let missing = parts[0].isEmpty ? "name or ID" : parts[1].isEmpty ? "value" : nil else {
      return
    }
    throw .invalid(
      "failed to parse X-Vault-MFA header: invalid data in header \"X-Vault-MFA\"; missing method \(missing)")
  }
}
