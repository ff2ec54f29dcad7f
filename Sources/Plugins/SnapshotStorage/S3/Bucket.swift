package import AWSClient
internal import HTTPClientAPI
internal import Primitives
internal import SnapshotStorageAPI
internal import XMLText

/// Sends requests about the objects of one bucket.
package struct Bucket: Sendable {
  package let name: String
  private let service: AWSService
  /// Whether the bucket's name is a part of the path, and not of the host.
  private let isInPath: Bool
  /// Fields of uploads that choose how S3 encrypts.
  let encryption: [(name: String, value: String)]

  /// - Parameter isInPath: false if the endpoint of `service` already names the bucket.
  package init(
    name: String, service: AWSService, isInPath: Bool, encryption: [(name: String, value: String)] = []
  ) {
    self.name = name
    self.service = service
    self.isInPath = isInPath
    self.encryption = encryption
  }

  /// - Parameter key: empty for the bucket itself.
  private func request(_ method: String, _ key: String, query: String = "") -> OutboundRequest {
    let path = "/" + (isInPath ? name + "/" : "") + PercentEncoding.encode(key, keeping: "/")
    var request = OutboundRequest(method, service.endpoint + path + (query.isEmpty ? "" : "?" + query))
    // A part takes long on a slow line, but some bytes always move.
    request.limits.total = .minutes(10)
    request.limits.idle = .seconds(30)
    return request
  }

  func send(
    _ method: String, _ key: String, query: String = "", body: [UInt8]? = nil,
    headers: [(name: String, value: String)] = []
  ) throws -> OutboundResponse {
    var request = request(method, key, query: query)
    request.body = body
    request.headers = headers
    let response = try service.send(request)
    try check(response)
    return response
  }

  func download(_ key: String, receive: (ArraySlice<UInt8>) -> Bool) throws {
    var request = request("GET", key)
    request.limits.total = nil
    try check(try service.stream(request, receive: receive))
  }

  private func check(_ response: OutboundResponse) throws {
    if (200..<300).contains(response.status) { return }
    let xml = XMLDocument(response.body)
    let reason = [xml.text("Code"), xml.text("Message")].compactMap { $0 }.joined(separator: ": ")
    throw SnapshotStorageError(
      "the bucket \(name) at \(service.endpoint) refused: status \(response.status)"
        + (reason.isEmpty ? "" : ", \(reason)"))
  }
}
