internal import CommandFramework
internal import CommandTable
internal import Commands
internal import Primitives

extension CommandTree {
  /// All commands of the program.
  static var program: CommandTree {
    .client(
      additional: [
        ServerCommand(), DiagnoseCommand(), SnapshotInspectCommand(), RecoverCommand(), MigrateVaultCommand(),
        DoctorCommand(), OperatorCommand(), AgentCommand(.agent), AgentCommand(.proxy), ExecCommand(),
        InjectorCommand(), VSOChartCommand(), SnapshotRestoreCommand(), SnapshotOpenCommand(), VerifySealKeyCommand(),
        SnapshotRecoverCommand(), SnapshotListCommand(), PrintReferenceCommand(), UpgradeCheckCommand(),
      ])
  }
}
