internal import CommandFramework
internal import Glibc
internal import Primitives

if let problem = ProcessText.problem() {
  let line = Array((problem + "\n").utf8)
  write(STDERR_FILENO, line, line.count)
  _exit(1)
}
let program = CommandLine.arguments.first ?? "coffer"
var environment = CommandEnvironment.system(version: Version.number)
environment.commit = Version.commit
let status = runCommand(
  Array(CommandLine.arguments.dropFirst()), of: .program,
  programName: program.split(separator: "/").last.map(String.init) ?? program,
  environment: environment)
// Without exit handlers: they would free the memory of libraries that other threads still use.
fflush(nil)
_exit(StandardOutput.exitStatus(after: status))
