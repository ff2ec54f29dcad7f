package import AWSClient
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import SealAPI

/// The JSON interface of AWS KMS.
package struct KeyManagementService: Sendable {
  private let service: AWSService

  package init(_ service: AWSService) { self.service = service }

  func call(_ operation: String, _ fields: JSONObject) throws(SealError) -> JSONValue {
    var request = OutboundRequest(
      "POST", service.endpoint + "/",
      headers: [("Content-Type", "application/x-amz-json-1.1"), ("X-Amz-Target", "TrentService." + operation)],
      body: JSONText(fields).bytes)
    request.limits.connect = .seconds(3)
    request.limits.total = .seconds(5)
    request.limits.responseBytes = 256 << 10
    let response: OutboundResponse
    do throws(AWSError) { response = try service.send(request) } catch {
      throw error.kind == .refused ? .refused("AWS KMS: \(error)") : .unavailable("AWS KMS: \(error)")
    }
    let body = (try? JSONParser.parse(response.body)) ?? .null
    if response.status == 200 { return body }
    // Some types have a namespace before a hash character.
    let type = body["__type"]?.stringValue.map { String($0.utf8.drop { $0 != UInt8(ascii: "#") }.dropFirst()) ?? $0 }
    let code = type.flatMap { $0.isEmpty ? body["__type"]?.stringValue : $0 } ?? "status \(response.status)"
    let message = (body["message"] ?? body["Message"])?.stringValue ?? ""
    let text = "AWS KMS refused \(operation): \(code)" + (message.isEmpty ? "" : ": \(message)")
    throw Self.isTemporary(response.status, code) ? .unavailable(text) : .refused(text)
  }

  private static func isTemporary(_ status: Int, _ code: String) -> Bool {
    status >= 500 || status == 429
      || ["ThrottlingException", "KMSInternalException", "DependencyTimeoutException", "LimitExceededException"]
        .contains { $0 == code }
  }
}
