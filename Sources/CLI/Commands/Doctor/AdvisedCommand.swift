internal import CommandFramework
internal import Primitives

/// Writes commands for people to paste. Tenants choose the names in them.
struct AdvisedCommand {
  /// Empty for the root.
  var namespace: String = ""

  func text(_ command: String, _ name: String) -> String {
    let flag: [String] = namespace.isEmpty ? [] : [PlainText.shellWord("-namespace=" + namespace)]
    return (["coffer", command] + flag + Self.argument(name).map(PlainText.shellWord)).joined(separator: " ")
  }

  /// The words that keep a name from being read as a flag.
  static func argument(_ name: String) -> [String] { name.hasPrefix("-") ? ["--", name] : [name] }
}
