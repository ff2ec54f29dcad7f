internal import Primitives

/// An expression that selects events, for example `data_path contains billing and operation != data-delete`.
struct EventFilter: Sendable {
  struct SyntaxError: Error, Equatable { let reason: String }

  /// What an expression can compare.
  enum Selector: String, Sendable, CaseIterable {
    case eventType = "event_type"
    case operation
    case dataPath = "data_path"
    case mount = "source_plugin_mount"
    case namespace

    func value(of event: Event) -> String {
      switch self {
      case .eventType: event.type
      case .operation: event.operation
      case .dataPath: event.dataPath
      case .mount: event.source.path
      case .namespace: event.source.namespace
      }
    }
  }

  indirect enum Expression: Sendable {
    case equals(Selector, String)
    case contains(Selector, String)
    case isEmpty(Selector)
    case not(Expression)
    case all([Expression])
    case any([Expression])

    func matches(_ event: Event) -> Bool {
      switch self {
      case .equals(let selector, let text): selector.value(of: event) == text
      case .contains(let selector, let text): selector.value(of: event).contains(text)
      case .isEmpty(let selector): selector.value(of: event).isEmpty
      case .not(let inner): !inner.matches(event)
      case .all(let parts): parts.allSatisfy { $0.matches(event) }
      case .any(let parts): parts.contains { $0.matches(event) }
      }
    }
  }

  private let expression: Expression

  init(_ text: String) throws(SyntaxError) { expression = try FilterParser.parse(text) }

  func matches(_ event: Event) -> Bool { expression.matches(event) }
}
