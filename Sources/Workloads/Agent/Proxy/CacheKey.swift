internal import Cryptography
internal import HTTPClientAPI
internal import Primitives

/// Identifies equal requests, by everything that the server gets. Any header may decide about the response, such as one
/// with a second factor.
struct CacheKey: Sendable, Hashable {
  /// A hash, so that the cache does not store tokens and passwords in clear text.
  private let digest: [UInt8]

  init(_ request: OutboundRequest) {
    // Headers with different names mean the same in any order. The sort is stable.
    let headers = request.headers.map { [$0.name.lowercased(), $0.value] }.sorted { $0[0] < $1[0] }
    let parts = ([request.method, request.url] + headers.joined()).map { Array($0.utf8) } + [request.body ?? []]
    // All digests have the same length, so no part can pass for two others.
    digest = HashFunction.sha256.digest(of: parts.flatMap { HashFunction.sha256.digest(of: $0) })
  }
}
