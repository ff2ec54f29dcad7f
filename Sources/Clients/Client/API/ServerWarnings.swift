internal import HTTPClientAPI
internal import Primitives

/// Remembers the warnings of `X-Coffer-Warning` headers, so that each one is shown once.
package final class ServerWarnings: Sendable {
  private static let maxCount = 1000
  private let seen = Locked<StringSet>([])

  package init() {}

  /// Those that were not passed before.
  package func unseen(_ texts: [String]) -> [String] {
    seen.withLock { seen in texts.filter { seen.count < Self.maxCount && seen.insert($0).inserted } }
  }

  package func contains(_ text: String) -> Bool { seen.withLock { $0.contains(text) } }

  /// Only printable ASCII, since other bytes could control a terminal.
  static func texts(in response: OutboundResponse) -> [String] {
    response.headers.filter { $0.name.lowercased() == "x-coffer-warning" && !$0.value.isEmpty }.map { header in
      String(decoding: header.value.utf8.prefix(8192).map { (32...126).contains($0) ? $0 : 63 }, as: UTF8.self)
    }
  }
}
