internal import JSONText
internal import Primitives

/// What has become of a request.
package enum RequestOutcome: String {
  case done, refused, failed
  case notFound = "not_found"
  /// The request was stored until somebody approves it. If it is performed later, that has an entry of its own.
  case waiting
  /// The request was allowed, and the log does not say how it has ended.
  case begun

  /// The server's fixed messages for a path that no engine has.
  private static let unknownPathErrors: [String] = [
    "no handler for route \"", "unsupported path", "1 error occurred:\n\t* unsupported path\n",
  ]

  /// The format of the log has no status, so this goes by the shape of a response's entry.
  init(of entry: AuditEntry, isLogin: Bool) {
    let response = entry.json["response"]
    if entry.isDenied {
      self = .refused
    } else if Self.unknownPathErrors.contains(where: { entry.error.hasPrefix($0) }) {
      self = .notFound
    } else if !entry.error.isEmpty {
      self = isLogin && !entry.error.contains("internal error") ? .refused : .failed
    } else if entry.type == "request" {
      self = .begun
    } else if response?["wrap_info"] != nil {
      let beginsApproval = !entry.requestID.isEmpty && entry.approvalIDs.first == entry.requestID
      self = beginsApproval ? .waiting : .done
    } else if response?["not_found"]?.boolValue == true {
      self = .notFound
    } else {
      self = !entry.writes && Self.isEmpty(response, of: entry) ? .notFound : .done
    }
  }

  private static func isEmpty(_ response: JSONValue?, of entry: AuditEntry) -> Bool {
    guard let response else { return true }
    guard entry.mountType == "kv" else { return false }
    guard let data = response["data"] else { return response["warnings"] != nil }
    // A deleted version comes with its metadata.
    guard entry.shownPath != entry.path else { return false }
    return data["metadata"] != nil && [data["data"], data["subkeys"]].contains { $0?.isNull == true }
  }
}
