package import AWSClient
internal import COpenSSL
internal import HTTPClientAPI
internal import Primitives
internal import SnapshotStorageAPI
internal import XMLText

/// Sends requests about the objects of one bucket.
package struct Bucket: Sendable {
  package let name: String
  private let service: AWSService
  /// Whether the bucket's name is a part of the path, and not of the host. Nil until the service has shown it.
  private let isInPath: Locked<Bool?>
  private let remember: @Sendable (Bool) -> Void
  /// Fields of uploads that choose how S3 encrypts.
  let encryption: [(name: String, value: String)]

  /// - Parameters:
  ///   - isInPath: false if the endpoint of `service` already names the bucket, and nil if it may do so.
  ///   - remember: gets `isInPath` once the service has shown it, because finding that out costs a listing.
  package init(
    name: String, service: AWSService, isInPath: Bool?, encryption: [(name: String, value: String)] = [],
    remember: @escaping @Sendable (Bool) -> Void = { _ in }
  ) {
    self.remember = remember
    self.name = name
    self.service = service
    self.isInPath = Locked(isInPath)
    self.encryption = encryption
  }

  /// Only an endpoint that names the bucket takes a path with the bucket's name for that of an object.
  private func isNamedInPath() throws -> Bool {
    if let known = isInPath.withLock({ $0 }) { return known }
    let query = "list-type=2&max-keys=0"
    let response = try service.send(request("GET", "", query: query, isInPath: true))
    let result = XMLDocument(response.body).text("Code") != "NoSuchKey"
    isInPath.withLock { $0 = result }
    if !result || response.status == 200 { remember(result) }
    return result
  }

  /// - Parameter key: empty for the bucket itself.
  private func request(_ method: String, _ key: String, query: String = "", isInPath: Bool) -> OutboundRequest {
    let path = "/" + (isInPath ? name + "/" : "") + PercentEncoding.encode(key, keeping: "/")
    var request = OutboundRequest(method, service.endpoint + path + (query.isEmpty ? "" : "?" + query))
    // A part takes long on a slow line, but some bytes always move.
    request.limits.total = .minutes(10)
    request.limits.idle = .seconds(30)
    return request
  }

  func send(
    _ method: String, _ key: String, query: String = "", body: [UInt8]? = nil,
    headers: [(name: String, value: String)] = [], alsoAccepting statuses: [Int] = []
  ) throws -> OutboundResponse {
    var request = request(method, key, query: query, isInPath: try isNamedInPath())
    request.body = body
    request.headers = headers
    // Buckets with Object Lock refuse objects and parts without it.
    if method == "PUT", let sum = Self.md5(body ?? []) { request.headers.append(("Content-MD5", Base64.encode(sum))) }
    let response = try service.send(request)
    if !statuses.contains(response.status) { try check(response) }
    return response
  }

  /// Nil on systems that forbid MD5.
  private static func md5(_ bytes: [UInt8]) -> [UInt8]? {
    var digest = [UInt8](repeating: 0, count: 16)
    if EVP_Q_digest(nil, "MD5", nil, bytes, bytes.count, &digest, nil) == 1 { return digest }
    ERR_clear_error()
    return nil
  }

  func download(_ key: String, receive: (ArraySlice<UInt8>) -> Bool) throws {
    var request = request("GET", key, isInPath: try isNamedInPath())
    request.limits.total = nil
    try check(try service.stream(request, receive: receive))
  }

  private func check(_ response: OutboundResponse) throws {
    if (200..<300).contains(response.status) { return }
    let xml = XMLDocument(response.body)
    var reason = [xml.text("Code"), xml.text("Message")].compactMap { $0 }.joined(separator: ": ")
    if [301, 400].contains(response.status), let region = response[header: "x-amz-bucket-region"] {
      reason += " (the bucket is in the region \(region))"
    }
    throw SnapshotStorageError(
      "the bucket \(name) at \(service.endpoint) refused: status \(response.status)"
        + (reason.isEmpty ? "" : ", \(reason)"), status: response.status)
  }
}
