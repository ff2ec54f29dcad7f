internal import JSONText
internal import Primitives

/// What the body of a response tells about its sender. Proxies, gateways and login pages use the same statuses as the
/// server, but not its forms.
enum ResponseBody {
  /// The envelope around data, a login or warnings.
  case envelope(JSONObject)
  /// The server's list of errors. It is empty if nothing is at the path.
  case errors([String])
  /// Other JSON. Only the server's status has that form.
  case object(JSONObject)
  case other

  init(_ bytes: [UInt8]) {
    guard let json = (try? JSONParser.parse(bytes, limits: .unlimited))?.objectValue else {
      self = .other
      return
    }
    if let list = json["errors"]?.arrayValue {
      let texts = list.compactMap(\.stringValue)
      self = texts.count == list.count && (!texts.isEmpty || json.count == 1) ? .errors(texts) : .other
    } else if json["lease_id"]?.stringValue != nil || json["data"]?.objectValue != nil
      || json["auth"]?.objectValue != nil
    {
      self = .envelope(json)
    } else {
      self = .object(json)
    }
  }

  /// Whether this body of a 404 says that there is no secret. An engine that is not mounted has an error instead, and a
  /// path for the wrong version of the KV engine has a warning.
  var provesAbsence: Bool {
    switch self {
    case .errors(let texts): texts.isEmpty
    // A version that was deleted or destroyed keeps its metadata.
    case .envelope(let json): json["data"]?["metadata"]?["version"] != nil
    case .object, .other: false
    }
  }

  /// What the server says against a request; nil if the body is not the server's.
  var objections: [String]? {
    switch self {
    case .errors(let texts): texts
    case .envelope(let json): json["warnings"]?.arrayValue.map { $0.compactMap(\.stringValue) }
    case .object, .other: nil
    }
  }
}
