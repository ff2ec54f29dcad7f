internal import AuditCommands
package import CommandFramework
internal import Commands
internal import ConfigurationCommands
internal import EmergencyCommands
internal import EventCommands
internal import KubernetesCommands
internal import MigrationCommands
internal import Primitives

extension CommandTree {
  /// The commands that need none of the server's code.
  ///
  /// - Parameter additional: the others, such as `server`.
  package static func client(additional: [any Command] = []) -> CommandTree {
    CommandTree(
      topics: [
        .read, .write, .delete, .list, .scan, .patch, .login, .status, .unwrap, .kv, .transit, .pki, .kubernetes, .ssh,
        .policy, .token, .secrets, .auth, .audit, .emergency, .lease, .operator, .config, .app, .migrate, .namespace,
        .approval, .access, .plugin, .events, .monitor, .debug, .completion, .print, .pathHelp, .version,
        .versionHistory, .unused,
      ], additional: additional)
  }
}
