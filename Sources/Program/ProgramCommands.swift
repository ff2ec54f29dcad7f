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
        DoctorCommand(), OperatorCommand(), TakeOverCommand(), CheckCommand(),
        AgentCommand(.agent), AgentCommand(.proxy), ExecCommand(), InjectorCommand(), MissingAgentsCommand(),
        VSOChartCommand(), RemoveFinalizersCommand(), KubernetesStatusCommand(), SnapshotRestoreCommand(),
        SnapshotOpenCommand(), VerifySealKeyCommand(), CheckUpgradeCommand(), ReleaseSecretsCommand(),
        ImportSecretsCommand(), PrintReferenceCommand(),
      ])
  }
}
