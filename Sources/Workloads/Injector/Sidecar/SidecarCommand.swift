internal import JSONText
internal import Primitives

/// The commands in the agent's containers. Images with Vault's own agent work, too, so they use only `vault` and a
/// shell. Values of the pod are arguments of the shell and never part of its script.
enum SidecarCommand {
  /// Coffer's agent keeps its problems there. Kubernetes shows the file when the container has ended.
  private static let problems = "/dev/termination-log"

  static func start(hasOwnConfiguration: Bool, isInit: Bool) -> [String] {
    let home = AgentVolumes.home
    let script =
      if hasOwnConfiguration {
        "touch \(AutomaticLogin.tokenFile) && exec vault agent "
          + "-config=\(AgentVolumes.configurationFolder)/\(isInit ? "config-init.hcl" : "config.hcl")"
      } else {
        "printf %s \"$VAULT_CONFIG\" | base64 -d > \(home)/config.json && exec vault agent -config=\(home)/config.json"
      }
    return ["/bin/sh", "-ec", "export COFFER_AGENT_PROBLEM_FILE=\(problems); \(script)"]
  }

  /// Succeeds when all files exist. What a failed probe prints becomes an Event of the pod. So it also fails once for a
  /// problem that leaves a file with wrong contents.
  static func areFilesWritten(_ files: [String]) -> [String] {
    let reported = AgentVolumes.home + "/.problem-reported"
    let script = """
      for file; do test -e "$file" && continue; grep . \(problems) || echo "the agent has not written $file yet"; exit 1; done
      test -e \(reported) || ! grep . \(problems) || { touch \(reported); exit 1; }
      """
    return ["/bin/sh", "-c", script, "sh"] + files.map(escaped)
  }

  /// Prints the agent's problems, and fails if it has any.
  static var hasNoProblem: [String] { ["/bin/sh", "-c", "! grep . \(problems)"] }

  /// Waits for the application's last requests, and then revokes the agent's token.
  static func revoke(after seconds: Int64, _ connection: SidecarConnection) -> [String] {
    let script = "sleep \"$0\"; HOME=\(AgentVolumes.home) exec vault token revoke \"$@\" -self"
    return ["/bin/sh", "-c", script, "\(seconds)"] + connection.flags
  }

  /// Kubernetes replaces `$(NAME)` in commands by variables.
  private static func escaped(_ text: String) -> String { text.replacing("$(", with: "$$(") }
}
