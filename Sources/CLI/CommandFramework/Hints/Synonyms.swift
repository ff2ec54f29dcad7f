internal import Primitives

/// The words of other programs, such as gh, Doppler, Infisical, kubectl and 1Password, with the commands that do the
/// same here.
enum Synonyms {
  struct Meaning {
    /// Phrases, separated by commas.
    let typed: String
    let command: String
    /// Flags and placeholders that the command needs for this purpose.
    var arguments: [String] = []
    var text: String = CommandGuess.nearest

    var words: [String] { command.split(separator: " ").map(String.init) }
    var phrases: [[String]] { typed.split(separator: ",").map { $0.split(separator: " ").map(String.init) } }
  }

  static let meanings: [Meaning] = [
    Meaning(typed: "signin, sign-in, log-in, logon, authenticate, auth login, auth signin", command: "login"),
    Meaning(
      typed: "logout, log-out, logoff, signout, sign-out, auth logout, auth signout", command: "token revoke",
      arguments: ["-self"], text: "To end your token, with the tokens and leases that it has created:"),
    Meaning(typed: "whoami, me, account, auth status, auth whoami, token status", command: "token lookup"),
    Meaning(typed: "auth token, token print", command: "print token"),
    Meaning(typed: "can-i, auth can-i", command: "token capabilities"),
    Meaning(typed: "token list, token ls", command: "list", arguments: ["auth/token/accessors"]),
    Meaning(typed: "run, env, shell, inject, kv run, kv exec", command: "exec"),
    Meaning(typed: "import, upload, load, kv import, kv upload, kv load, migrate env", command: "migrate file"),
    Meaning(
      typed: "export, download, dotenv, kv export, kv download, kv env", command: "kv get",
      arguments: ["-format=env", "KEY"],
      text: "\"config export\" writes policies, mounts and roles. To print a secret as variables:"),
    Meaning(typed: "backup, dump, snapshot, kv backup, operator backup", command: "operator raft snapshot save"),
    Meaning(
      typed: "restore, backup restore, operator restore", command: "operator raft snapshot restore",
      text: "\"kv undelete\" and \"operator raft snapshot recover\" bring back single secrets. To replace all data:"),
    Meaning(typed: "kv restore, kv recover", command: "kv undelete"),
    Meaning(typed: "undo, revert, kv undo, kv revert", command: "kv rollback"),
    Meaning(typed: "history, versions, kv history, kv versions, kv log, kv describe", command: "kv metadata get"),
    Meaning(typed: "edit, update, kv edit, kv update, kv unset", command: "kv patch"),
    Meaning(typed: "rename, move, kv rename, kv move", command: "kv mv"),
    Meaning(typed: "copy, kv copy", command: "kv cp"),
    Meaning(typed: "search, grep, kv search, kv grep", command: "kv find"),
    Meaning(typed: "tree, kv tree", command: "kv scan"),
    Meaning(typed: "purge, kv purge", command: "kv destroy"),
    Meaning(typed: "secret, item, items, variable, variables", command: "help", arguments: ["kv"]),
    Meaning(
      typed: "secrets ls", command: "kv list", text: "\"secrets list\" shows the engines. For the secrets in one:"),
    Meaning(
      typed: "share, kv share", command: "kv get", arguments: ["-wrap-ttl=1h", "KEY"],
      text: "To get a token that opens a secret once:"),
    Meaning(typed: "mount", command: "secrets enable"),
    Meaning(
      typed: "kv enable", command: "secrets enable", arguments: ["kv-v2"],
      text: "\"kv enable-versioning\" upgrades an engine. For a new one:"),
    Meaning(typed: "diff", command: "config plan"),
    Meaning(typed: "mounts, engines, vault, vaults, project, projects", command: "secrets list"),
    Meaning(typed: "policies", command: "policy list"),
    Meaning(typed: "grant", command: "policy write"),
    Meaning(typed: "log, logs, activity", command: "audit query", text: "\"monitor\" shows the log. For requests:"),
    Meaning(typed: "health, ping, info", command: "status"),
    Meaning(typed: "api", command: "read", text: "\"write\", \"list\" and \"delete\" call any path, and so does:"),
    Meaning(typed: "serve, start, dev", command: "server"),
    Meaning(
      typed: "setup, configure, tutorial, quickstart, user, users, invite", command: "help", arguments: ["start"],
      text: "The tour sets up a secret, an application and a colleague:"),
  ]

  /// What other programs call a secret, where this one has `kv`.
  static let secretNouns: [String] = ["secret", "secrets", "item", "items", "variable", "variables"]

  /// Verbs of this program that are not about secrets, even without their group.
  static let ownVerbs: [String] = [
    "lookup", "query", "enable", "disable", "register", "deregister", "request", "revoke", "tune",
  ]

  /// Verbs with one meaning. The first one that a group of commands has is suggested for the others.
  static let verbs: [[String]] = [
    ["list", "ls", "dir"],
    ["get", "read", "lookup", "show", "info", "query", "view", "cat", "describe", "inspect", "print", "reveal"],
    ["put", "write", "create", "enable", "register", "request", "set", "add", "new", "store", "save", "insert"],
    ["delete", "revoke", "disable", "deregister", "rm", "remove", "del", "unset"],
    ["patch", "tune", "write", "edit", "update", "modify", "change"],
    ["plan", "diff", "preview"],
    ["check", "validate", "lint"],
    ["fmt", "format"],
    ["renew", "refresh", "extend"],
    ["save", "backup", "create", "take"],
  ]
}
