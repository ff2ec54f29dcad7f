internal import EngineAPI
internal import Primitives

/// How a login keeps its namespace while the user is at the provider. The browser comes back without the header, so the
/// path of the callback has it. With one path for all, a tenant could get the codes of others (RFC 9700, section 4.4).
struct CallbackNamespace {
  private static let stateSeparator: String = ",ns="

  /// Such as `a/b`. Empty for the root.
  private let name: String
  /// Such as `/v1/a/b/`.
  let apiPrefix: String
  /// Such as `/ui/vault/a/b/`.
  let pagePrefix: String

  init(_ path: NamespacePath) {
    name = path.names.joined(separator: "/")
    let encoded = PercentEncoding.encode(path.description, keeping: "/")
    apiPrefix = "/v1/" + encoded
    pagePrefix = "/ui/vault/" + encoded
  }

  /// The URL without the parameter `namespace`. Many providers refuse callbacks with a query.
  func removed(from uri: String) -> String {
    guard !name.isEmpty, let mark = uri.utf8.firstIndex(of: UInt8(ascii: "?")) else { return uri }
    let others = uri.utf8[mark...].dropFirst()
      .split(separator: UInt8(ascii: "&"), omittingEmptySubsequences: false)
      .filter { !$0.starts(with: "namespace=".utf8) }.map { String(decoding: $0, as: UTF8.self) }
    return String(uri[..<mark]) + (others.isEmpty ? "" : "?" + others.joined(separator: "&"))
  }

  func added(toState state: String) -> String { name.isEmpty ? state : state + Self.stateSeparator + name }

  /// The state under which the login is kept.
  static func removed(fromState state: String) -> String { String(state.cut(at: stateSeparator).before) }
}
