internal import EngineAPI
internal import Primitives

/// The fields that a write has changed by omitting them. See `Call.noteResets`.
final class ResetFields: Sendable {
  private let names: Locked<[String]> = Locked([])
  /// The client would rather get 428 than lose a setting, so that it can ask its user.
  private let needsConsent: Bool

  init(_ request: InboundRequest) { needsConsent = request.headers.values("x-coffer-keep-omitted").contains("true") }

  func note(_ fields: [String]) throws(EngineError) {
    if needsConsent {
      throw EngineError(
        status: 428, messages: ["this write would reset what it does not contain: " + Self.list(fields)])
    }
    names.withLock { $0 += fields }
  }

  fileprivate var warning: String? {
    let names = names.withLock { $0 }
    return names.isEmpty ? nil : "this write has reset what it did not contain: " + Self.list(names)
  }

  private static func list(_ names: [String]) -> String { StringSet(names).sorted().joined(separator: ", ") }
}

extension Reply {
  /// In a header, because clients rely on the status and compare the body.
  consuming func warning(of resets: ResetFields?) -> Reply {
    guard let warning = resets?.warning else { return self }
    return warningInHeaders([warning])
  }
}
