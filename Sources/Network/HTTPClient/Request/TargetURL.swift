internal import CCurl
internal import HTTPClientAPI
internal import Primitives

/// A URL in the parts that libcurl reads in it, so that nothing is checked that is not used.
/// `ParsedURL` could find another host in the same text.
struct TargetURL {
  let text: String
  let isSecure: Bool
  /// IPv6 addresses have their brackets.
  let host: String
  let port: UInt16

  /// - Parameter base: what a relative URL refers to.
  init(_ text: String, relativeTo base: TargetURL? = nil) throws(HTTPClientError) {
    try self.init(text, relativeTo: base, host: nil)
  }

  private init(_ text: String, relativeTo base: TargetURL?, host newHost: String?) throws(HTTPClientError) {
    try CurlLibrary.load()
    guard let url = coffer_curl_url_make() else { throw HTTPClientError(.invalidRequest, "out of memory") }
    defer { coffer_curl_url_free(url) }
    func get(_ part: CURLUPart, _ flags: UInt32 = 0) -> String? {
      guard let text = coffer_curl_url_get(url, part, flags) else { return nil }
      defer { coffer_curl_free(text) }
      return String(cString: text)
    }
    let isValid =
      !text.utf8.contains(0) && (base.map { coffer_curl_url_set(url, CURLUPART_URL, $0.text) == CURLUE_OK } ?? true)
      && coffer_curl_url_set(url, CURLUPART_URL, text) == CURLUE_OK
      && (newHost.map { coffer_curl_url_set(url, CURLUPART_HOST, $0) == CURLUE_OK } ?? true)
      && coffer_curl_url_set(url, CURLUPART_FRAGMENT, nil) == CURLUE_OK
    guard isValid, let scheme = get(CURLUPART_SCHEME), let host = get(CURLUPART_HOST), !host.isEmpty,
      let port = get(CURLUPART_PORT, UInt32(CURLU_DEFAULT_PORT)).flatMap({ UInt16($0) }), let whole = get(CURLUPART_URL)
    else { throw HTTPClientError(.invalidRequest, "the URL is not valid") }
    guard scheme == "http" || scheme == "https" else {
      throw HTTPClientError(.invalidRequest, "unsupported protocol scheme \"\(scheme)\"")
    }
    self.text = whole
    isSecure = scheme == "https"
    self.host = host
    self.port = port
  }

  /// The same URL with another host.
  func with(host: String) throws(HTTPClientError) -> TargetURL { try TargetURL(text, relativeTo: nil, host: host) }

  func hasOrigin(of other: TargetURL) -> Bool {
    isSecure == other.isSecure && host.lowercased() == other.host.lowercased() && port == other.port
  }

  /// What the `Host` field contains.
  var authority: String { port == (isSecure ? 443 : 80) ? host : "\(host):\(port)" }
}
