internal import EngineAPI
internal import Primitives

/// How a login keeps its namespace while the user is at the provider. The browser comes back without the header, so the
/// API needs the namespace in the path, and the web interface in the query or in the state.
struct CallbackNamespace {
  private static let stateSeparator: String = ",ns="

  /// Such as `a/b`. Empty for the root.
  let name: String
  /// Such as `/v1/a/b/`.
  let apiPrefix: String

  init(_ path: NamespacePath) {
    name = path.names.joined(separator: "/")
    apiPrefix = "/v1/" + PercentEncoding.encode(path.description, keeping: "/")
  }

  /// The URL without the parameter `namespace`. Many providers refuse callbacks with a query.
  func removed(from uri: String) -> String {
    guard !name.isEmpty, let mark: String.Index = uri.utf8.firstIndex(of: UInt8(ascii: "?")) else { return uri }
    let others: [String] = uri.utf8[mark...].dropFirst()
      .split(separator: UInt8(ascii: "&"), omittingEmptySubsequences: false)
      .filter { !$0.starts(with: "namespace=".utf8) }.map { String(decoding: $0, as: UTF8.self) }
    return String(uri[..<mark]) + (others.isEmpty ? "" : "?" + others.joined(separator: "&"))
  }

  func added(toState state: String) -> String { name.isEmpty ? state : state + Self.stateSeparator + name }

  /// The state under which the login is kept.
  static func removed(fromState state: String) -> String { String(state.cut(at: stateSeparator).before) }
}
