internal import CommandFramework
internal import CommandTable
internal import Commands
internal import Glibc
internal import Primitives

if let problem = ProcessText.problem() {
  let line = Array((problem + "\n").utf8)
  write(STDERR_FILENO, line, line.count)
  _exit(1)
}
let program = CommandLine.arguments.first ?? "coffer"
let commands = CommandTree.standard(
  additional: [
    ServerCommand(), DiagnoseCommand(), SnapshotInspectCommand(), RecoverCommand(), MigrateVaultCommand(),
    DoctorCommand(), OperatorCommand(), TakeOverCommand(), CheckCommand(),
    AgentCommand(.agent), AgentCommand(.proxy), ExecCommand(), InjectorCommand(), MissingAgentsCommand(),
    VSOChartCommand(), SnapshotRestoreCommand(),
  ])
let status = runCommand(
  Array(CommandLine.arguments.dropFirst()), of: commands,
  programName: program.split(separator: "/").last.map(String.init) ?? program,
  environment: .system(version: Version.number))
// Without exit handlers: they would free the memory of libraries that other threads still use.
fflush(nil)
_exit(status)
