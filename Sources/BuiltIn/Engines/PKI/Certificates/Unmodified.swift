internal import EngineAPI
internal import HTTPClientAPI
internal import Primitives

extension Call {
  /// Whether the client has a copy that is not older than this (`If-Modified-Since`). False unless the mount passes
  /// this header on.
  func hasCopy(since modified: Timestamp) -> Bool {
    guard let text = headers["if-modified-since"]?.first, let time = Timestamp(httpDate: text) else { return false }
    return time.seconds >= modified.seconds
  }
}

extension Reply {
  static var notModified: Reply { Reply(.none, status: 304) }
}
