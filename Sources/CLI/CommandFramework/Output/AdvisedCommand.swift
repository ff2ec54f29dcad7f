internal import Primitives

/// Writes commands for people to paste. Tenants choose the names in them.
package struct AdvisedCommand {
  private let namespace: String

  /// - Parameter namespace: empty for the root.
  package init(namespace: String = "") { self.namespace = namespace }

  package func text(_ command: String, _ name: String) -> String {
    let flag = namespace.isEmpty ? [] : [PlainText.shellWord("-namespace=" + namespace)]
    return (["coffer", command] + flag + Self.argument(name).map(PlainText.shellWord)).joined(separator: " ")
  }

  /// The words that keep a name from being read as a flag.
  package static func argument(_ name: String) -> [String] { name.hasPrefix("-") ? ["--", name] : [name] }
}
