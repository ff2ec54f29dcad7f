internal import HTTPClientAPI
internal import JSONText
internal import Primitives

/// The engine that serves a path.
package struct MountLookup: Sendable, Equatable {
  /// With a slash at the end. Older servers do not return it.
  package var path: String
  /// The type of the engine, such as `kv`. Older servers do not return it.
  package var type: String
  /// Whether this is version 2 of the KV engine, whose API paths have `data/` or `metadata/` after the mount.
  package var isVersioned: Bool
  /// What a scan of the path as a folder returns. Nil if the token may not scan it, or if the server does not say.
  package var scan: ScanExtent?
  package var limits: SizeLimits = .init()
}

package enum ScanExtent: String, Sendable {
  case complete
  /// Denied folders can be missing.
  case partial
}

extension APIClient {
  /// Asks for the engine at a path. Nil if the server does not know this request.
  package func mount(of path: String) throws(APIError) -> MountLookup? {
    var request = APIRequest("GET", "sys/internal/ui/mounts/\(path)")
    request.isPreflight = true
    do throws(APIError) {
      let (response, url) = try exchange(request)
      guard let secret = try secret(in: response, from: url, to: request), secret.hasEnvelope, secret.data != nil else {
        throw .malformed("nil response from pre-flight request")
      }
      let version = secret.data?["options"]?["version"]
      return MountLookup(
        path: secret.data?["path"]?.stringValue ?? "", type: secret.data?["type"]?.stringValue ?? "",
        isVersioned: (version?.stringValue ?? version?.numberValue?.text) == "2",
        scan: secret.data?["scan"]?.stringValue.flatMap { ScanExtent(rawValue: $0) }, limits: SizeLimits(response))
    } catch {
      if error.status == 404, error.isFromServer, error.code != .unknownNamespace { return nil }
      throw error
    }
  }
}
