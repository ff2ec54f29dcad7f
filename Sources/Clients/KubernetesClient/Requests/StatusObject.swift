internal import HTTPClientAPI
internal import JSONText
internal import Primitives

/// Errors from `Status` objects, which come as responses and as events of watches.
extension KubernetesError {
  private static let longestMessage = 1000

  init(_ response: OutboundResponse) {
    let header = response[header: "retry-after"].flatMap { Int64($0) }.map { TimeSpan.seconds(max(0, $0)) }
    let object = try? JSONParser.parse(response.body)
    if let object, object["kind"]?.stringValue == "Status" {
      self.init(object, status: response.status, retryAfter: header)
    } else {
      self.init(
        status: response.status, retryAfter: header, "the Kubernetes API server answered with status \(response.status)"
      )
    }
  }

  /// - Parameter status: the response's; nil where the object itself says it.
  init(_ object: JSONValue, status: Int? = nil, retryAfter: TimeSpan? = nil) {
    let details = object["details"]
    let seconds = details?["retryAfterSeconds"]?.int64Value.map { TimeSpan.seconds(max(0, $0)) }
    let message = object["message"]?.stringValue ?? ""
    self.init(
      status: status ?? Int(clamping: object["code"]?.int64Value ?? 0), reason: object["reason"]?.stringValue ?? "",
      causes: details?["causes"]?.arrayValue?.compactMap { $0["reason"]?.stringValue } ?? [],
      retryAfter: retryAfter ?? seconds,
      message.isEmpty
        ? "the Kubernetes API server refused the request"
        : String(decoding: message.utf8.prefix(Self.longestMessage), as: UTF8.self))
  }

  /// The API server has not seen this resource version yet.
  var isTooLargeVersion: Bool { causes.contains { $0 == "ResourceVersionTooLarge" } }

  /// The request was refused before it had an effect.
  var isThrottled: Bool { retryAfter != nil && (status == 429 || status == 503) }
}
