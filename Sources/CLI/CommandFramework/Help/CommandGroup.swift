internal import Primitives

/// A heading in the list of commands.
struct CommandGroup {
  let title: String
  let commands: [(word: String, synopsis: String)]

  private static let order: [(title: String, words: [String])] = [
    ("Everyday", ["login", "kv", "exec", "status", "doctor"]),
    ("Any path of the API", ["read", "write", "patch", "list", "scan", "delete", "unwrap", "path-help"]),
    ("Access", ["policy", "auth", "token", "lease", "access", "approval", "namespace"]),
    ("Engines", ["secrets", "pki", "ssh", "transit", "plugin", "unused"]),
    ("Applications", ["config", "app", "kubernetes", "agent", "proxy", "events"]),
    ("Running a server", ["server", "operator", "audit", "emergency", "migrate", "monitor", "debug"]),
  ]

  /// The everyday commands come first, and those without a group last.
  static func arrange(_ commands: [(word: String, synopsis: String)]) -> [CommandGroup] {
    let groups = order.map { group in
      CommandGroup(title: group.title, commands: group.words.flatMap { word in commands.filter { $0.word == word } })
    }
    let others = commands.filter { command in !order.contains { $0.words.contains(command.word) } }
    return (groups + [CommandGroup(title: "Other", commands: others.sorted { $0.word < $1.word })])
      .filter { !$0.commands.isEmpty }
  }
}
