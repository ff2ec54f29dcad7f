package import JSONText
internal import Primitives

/// What the body of a response tells about its sender. Proxies, gateways and login pages use the same statuses as the
/// server, but not its forms. All clients of the API decide with this type what a response confirms.
package enum ResponseBody: Sendable, Equatable {
  /// The envelope around data, a login or warnings.
  case envelope(JSONObject)
  /// The server's list of errors. It is empty if nothing is at the path.
  case errors([String])
  /// Other JSON. Only some routes below `sys/` have that form.
  case object(JSONObject)
  /// Also an empty body, which anybody can have sent.
  case other

  package init(_ bytes: [UInt8]) {
    guard let json = (try? JSONParser.parse(bytes, limits: .unlimited))?.objectValue else {
      self = .other
      return
    }
    if let list = json["errors"]?.arrayValue {
      let texts = list.compactMap(\.stringValue)
      self = texts.count == list.count && (!texts.isEmpty || json.count == 1) ? .errors(texts) : .other
    } else if ["request_id", "lease_id"].contains(where: { json[$0]?.stringValue != nil })
      || ["data", "auth"].contains(where: { json[$0]?.objectValue != nil })
    {
      self = .envelope(json)
    } else {
      self = .object(json)
    }
  }

  /// Whether the server reports a success in this form. Status 204 has no body, so only a read shows who sent it.
  package func fitsSuccess(status: Int) -> Bool {
    switch self {
    case .envelope: secret != nil && (200..<300).contains(status)
    case .other: status == 204
    case .errors, .object: false
    }
  }

  /// Whether this body of a 404 says that there is no secret. An engine that is not mounted has an error instead, and a
  /// path for the wrong version of the KV engine has a warning.
  package var confirmsAbsence: Bool {
    switch self {
    case .errors(let texts): texts.isEmpty
    // A version that was deleted or destroyed keeps its metadata.
    case .envelope(let json): json["data"]?["metadata"]?["version"] != nil
    case .object, .other: false
    }
  }

  /// Empty for other forms than the list of errors.
  package var errors: [String] { if case .errors(let texts) = self { texts } else { [] } }

  /// What the server says against a request; nil if the body is not the server's.
  package var objections: [String]? {
    switch self {
    case .errors(let texts): texts
    case .envelope(let json): json["warnings"]?.arrayValue.map { $0.compactMap(\.stringValue) }
    case .object, .other: nil
    }
  }

  /// Nil for an envelope without IDs. The operator reads from servers that send those, but they do not confirm a write.
  var secret: Secret? {
    guard case .envelope(let json) = self, (json["request_id"] ?? json["lease_id"])?.stringValue != nil else {
      return nil
    }
    return Secret(json)
  }
}
