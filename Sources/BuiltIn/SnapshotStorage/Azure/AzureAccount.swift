internal import Cryptography
package import HTTPClientAPI
package import Primitives
internal import RequestRetries
internal import SecretMemory
package import SnapshotStorageAPI

/// Signs requests to a storage account of Azure with its key (Shared Key).
package struct AzureAccount: Sendable {
  private static let version = "2021-08-06"

  let name: String
  /// The URL of the account's blob service, without a slash at its end.
  let endpoint: String
  private let key: HMACKey
  private let http: any HTTPClient
  private let clock: WallClock
  /// All requests can be repeated: a block replaces the one with the same ID.
  private let retries = Retries.persistent

  /// - Parameter key: in base64, as Azure shows it.
  package init(
    name: String, key: String, endpoint: String, http: any HTTPClient, clock: WallClock
  ) throws(SnapshotStorageError) {
    guard !name.isEmpty, let bytes = try? Base64.decode(key), !bytes.isEmpty else {
      throw SnapshotStorageError("azure_account_name and azure_account_key are required")
    }
    self.name = name
    self.key = HMACKey(SecretBytes(copying: bytes))
    self.endpoint = endpoint.withoutTrailingSlash
    self.http = http
    self.clock = clock
  }

  /// - Parameters:
  ///   - path: with escapes, from the container's name on.
  ///   - query: plain names and values.
  func request(
    _ method: String, _ path: String, query: [(String, String)] = [], body: [UInt8]? = nil,
    headers: [(name: String, value: String)] = []
  ) -> OutboundRequest {
    let encoded = query.map { "\($0.0)=\(PercentEncoding.encode($0.1))" }.joined(separator: "&")
    var request = OutboundRequest(method, "\(endpoint)/\(path)" + (encoded.isEmpty ? "" : "?" + encoded), body: body)
    request.headers = headers
    request.headers.append(("x-ms-date", Self.date(clock.now())))
    request.headers.append(("x-ms-version", Self.version))
    request.limits.total = .minutes(10)
    request.limits.idle = .seconds(30)
    let signature = Base64.encode(key.authenticate(text(request, path, query)))
    request.headers.append(("Authorization", "SharedKey \(name):\(signature)"))
    return request
  }

  /// What the signature covers: the method, eleven standard fields, the fields of Azure, and the resource.
  func text(_ request: OutboundRequest, _ path: String, _ query: [(String, String)]) -> String {
    let length = request.body.map { $0.isEmpty ? "" : String($0.count) } ?? ""
    let fields = request.headers.filter { $0.name.hasPrefix("x-ms-") }.sorted { $0.name < $1.name }
    let resource = ["/\(name)\(Self.path(endpoint))/\(path)"] + query.sorted { $0.0 < $1.0 }.map { "\($0.0):\($0.1)" }
    return "\(request.method)\n\n\n\(length)\n\n\n\n\n\n\n\n\n"
      + fields.map { "\($0.name):\($0.value)\n" }.joined() + resource.joined(separator: "\n")
  }

  /// The path of an endpoint that has one, as emulators have.
  private static func path(_ endpoint: String) -> String {
    let parts = endpoint.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    return parts.dropFirst(3).map { "/" + String(decoding: $0, as: UTF8.self) }.joined()
  }

  /// RFC 9110, section 5.6.7: `Sun, 06 Nov 1994 08:49:37 GMT`.
  static func date(_ time: Timestamp) -> String {
    let date = time.date
    let seconds = time.secondOfDay
    let days = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"]
    let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
    func two(_ value: Int64) -> String { value < 10 ? "0\(value)" : "\(value)" }
    return "\(days[Int(date.weekday)]), \(two(date.day)) \(months[Int(date.month) - 1]) \(date.year) "
      + "\(two(seconds / 3600)):\(two(seconds / 60 % 60)):\(two(seconds % 60)) GMT"
  }

  func send(_ request: OutboundRequest, alsoAccepting status: Int? = nil) throws -> OutboundResponse {
    let response = try retries.send { try http.send(request) }
    if response.status != status { try Self.check(response) }
    return response
  }

  func stream(_ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool) throws {
    var request = request
    request.limits.total = nil
    try Self.check(try retries.stream(with: http, receive: receive, request: { request }))
  }

  private static func check(_ response: OutboundResponse) throws {
    if (200..<300).contains(response.status) { return }
    // Status 409 is for a blob that is archived, immutable or leased.
    throw SnapshotStorageError(
      "the storage account refused: status \(response.status) \(response[header: "x-ms-error-code"] ?? "")"
        .trimmingWhitespace(), status: response.status, refusal: 409)
  }
}
