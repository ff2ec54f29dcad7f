internal import CCurl
internal import HTTPClientAPI
internal import Primitives

/// Owns libcurl's object for one transfer, with the memory that its options refer to.
final class EasyHandle {
  private static let errorBytes = Int(CURL_ERROR_SIZE)

  let pointer: UnsafeMutableRawPointer
  private var headers: UnsafeMutablePointer<curl_slist>?
  private var connectTo: UnsafeMutablePointer<curl_slist>?
  private var addresses: UnsafeMutablePointer<curl_slist>?
  private let errorText: UnsafeMutablePointer<CChar>
  /// Nil if all addresses are permitted.
  private(set) var opener: SocketOpener?

  init() throws(HTTPClientError) {
    guard let pointer = coffer_curl_easy_make() else { throw Self.outOfMemory }
    self.pointer = pointer
    errorText = .allocate(capacity: Self.errorBytes)
    errorText.initialize(repeating: 0, count: Self.errorBytes)
    _ = coffer_curl_set_pointer(pointer, CURLOPT_ERRORBUFFER, errorText)
  }

  deinit {
    coffer_curl_easy_free(pointer)
    coffer_curl_free_list(headers)
    coffer_curl_free_list(connectTo)
    coffer_curl_free_list(addresses)
    errorText.deallocate()
  }

  /// What libcurl says about a failed transfer. May contain names from the request and the response.
  var failureText: String { String(cString: errorText) }

  // MARK: Options

  func set(_ option: CURLoption, _ value: Int) throws(HTTPClientError) {
    try check(coffer_curl_set_number(pointer, option, value), option)
  }

  func set(_ option: CURLoption, _ value: Bool) throws(HTTPClientError) { try set(option, value ? 1 : 0) }

  /// Nil removes libcurl's default.
  func set(_ option: CURLoption, _ value: String?) throws(HTTPClientError) {
    if let value, value.utf8.contains(0) { throw HTTPClientError(.invalidRequest, "a setting contains a NUL byte") }
    try check(coffer_curl_set_text(pointer, option, value), option)
  }

  func set(_ option: CURLoption, copying bytes: UnsafeRawBufferPointer) throws(HTTPClientError) {
    try check(coffer_curl_set_blob(pointer, option, bytes.baseAddress, bytes.count), option)
  }

  func set(_ option: CURLoption, pem: String) throws(HTTPClientError) {
    var pem = pem
    let code = pem.withUTF8 { coffer_curl_set_blob(pointer, option, $0.baseAddress, $0.count) }
    try check(code, option)
  }

  func set(body: [UInt8]) throws(HTTPClientError) {
    try set(CURLOPT_POST, true)
    try check(
      coffer_curl_set_size(pointer, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t(body.count)), CURLOPT_POSTFIELDSIZE_LARGE)
    let code = body.withUnsafeBytes { bytes in
      // An empty array may have no address, which would mean that there is no body.
      var none: UInt8 = 0
      return withUnsafeMutablePointer(to: &none) { none in
        coffer_curl_set_pointer(
          pointer, CURLOPT_COPYPOSTFIELDS,
          UnsafeMutableRawPointer(mutating: bytes.baseAddress ?? UnsafeRawPointer(none)))
      }
    }
    try check(code, CURLOPT_COPYPOSTFIELDS)
  }

  /// Lines as libcurl takes them: `Name: value`, `Name;` for an empty value, `Name:` to leave out its own field.
  func set(headerLines lines: [String]) throws(HTTPClientError) {
    headers = try Self.list(lines)
    try check(coffer_curl_set_pointer(pointer, CURLOPT_HTTPHEADER, headers), CURLOPT_HTTPHEADER)
  }

  /// Connects to `host` instead of the URL's host.
  func connect(to host: String, port: UInt16) throws(HTTPClientError) {
    connectTo = try Self.list(["::\(host):\(port)"])
    try check(coffer_curl_set_pointer(pointer, CURLOPT_CONNECT_TO, connectTo), CURLOPT_CONNECT_TO)
  }

  /// Uses these addresses instead of looking the host up.
  func resolve(_ target: TargetURL, to found: [String]) throws(HTTPClientError) {
    // With the plus sign, the entry expires from libcurl's cache like any other.
    addresses = try Self.list(["+\(target.host):\(target.port):\(found.joined(separator: ","))"])
    try check(coffer_curl_set_pointer(pointer, CURLOPT_RESOLVE, addresses), CURLOPT_RESOLVE)
  }

  func limitAddresses(to access: OutboundAccess) throws(HTTPClientError) {
    let opener = SocketOpener(access)
    self.opener = opener
    try check(opener.attach(to: pointer), CURLOPT_OPENSOCKETFUNCTION)
  }

  func limitUnconfirmedBytes(_ limit: TimeSpan) throws(HTTPClientError) {
    try check(
      coffer_curl_set_unconfirmed_limit(pointer, Int32(clamping: limit.nanoseconds / 1_000_000)),
      CURLOPT_SOCKOPTFUNCTION)
  }

  private static func list(_ lines: [String]) throws(HTTPClientError) -> UnsafeMutablePointer<curl_slist>? {
    var list: UnsafeMutablePointer<curl_slist>?
    for line in lines {
      guard let longer = coffer_curl_append(list, line) else {
        coffer_curl_free_list(list)
        throw outOfMemory
      }
      list = longer
    }
    return list
  }

  private func check(_ code: CURLcode, _ option: CURLoption) throws(HTTPClientError) {
    switch code {
    case CURLE_OK: return
    case CURLE_OUT_OF_MEMORY: throw Self.outOfMemory
    case CURLE_UNKNOWN_OPTION, CURLE_NOT_BUILT_IN:
      throw HTTPClientError(.invalidRequest, "this libcurl is older than 7.87 or lacks the option \(option.rawValue)")
    default: throw HTTPClientError(.invalidRequest, String(cString: coffer_curl_reason(code)))
    }
  }

  private static var outOfMemory: HTTPClientError { HTTPClientError(.unreachable, "out of memory") }
}
