internal import JSONText
internal import Primitives

/// The commands in the agent's containers. Images with Vault's own agent work, too, so they use only `vault` and a
/// shell. Values of the pod are arguments of the shell and never part of its script.
enum AgentCommand {
  static func start(hasOwnConfiguration: Bool, isInit: Bool) -> [String] {
    let home = AgentVolumes.home
    let script =
      if hasOwnConfiguration {
        "touch \(AutomaticLogin.tokenFile) && exec vault agent "
          + "-config=\(AgentVolumes.configurationFolder)/\(isInit ? "config-init.hcl" : "config.hcl")"
      } else {
        "printf %s \"$VAULT_CONFIG\" | base64 -d > \(home)/config.json && exec vault agent -config=\(home)/config.json"
      }
    return ["/bin/sh", "-ec", script]
  }

  /// Succeeds when all files exist.
  static func areFilesWritten(_ files: [String]) -> [String] {
    ["/bin/sh", "-c", "for file; do test -e \"$file\" || exit 1; done", "sh"] + files.map(escaped)
  }

  /// Waits for the application's last requests, and then revokes the agent's token.
  static func revoke(after seconds: Int64, _ connection: ServerConnection) -> [String] {
    let script = "sleep \"$0\"; HOME=\(AgentVolumes.home) exec vault token revoke \"$@\" -self"
    return ["/bin/sh", "-c", script, "\(seconds)"] + connection.flags
  }

  /// Kubernetes replaces `$(NAME)` in commands by variables.
  private static func escaped(_ text: String) -> String { text.replacing("$(", with: "$$(") }
}
