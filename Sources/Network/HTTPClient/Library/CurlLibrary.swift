internal import CCurl
internal import HTTPClientAPI
internal import Primitives

/// Loads libcurl for the first request. Most commands send none through it, and loading takes longer than they do.
enum CurlLibrary {
  // Global because libraries belong to the process.
  private static let failure: HTTPClientError? = coffer_curl_load().map { reason in
    HTTPClientError(
      .unreachable, "libcurl is missing; on Debian, install the package libcurl4 (\(String(cString: reason)))")
  }

  /// Must succeed before anything else of `CCurl` is called.
  static func load() throws(HTTPClientError) { if let failure { throw failure } }
}
