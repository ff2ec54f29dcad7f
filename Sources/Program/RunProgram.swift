internal import Agent
internal import CommandFramework
internal import Glibc
internal import Primitives

/// Runs the command that the arguments of this process name, and exits.
package func runProgram() -> Never {
  _ = InheritedSignals.atStart
  let program = CommandLine.arguments.first ?? "coffer"
  let calledName = program.split(separator: "/").last.map(String.init) ?? program
  var environment = CommandEnvironment.system(version: Version.number, programName: calledName)
  if let problem = ProcessText.problem(prefixes: environment.openBao.prefixes) {
    let line = Array((problem + "\n").utf8)
    write(STDERR_FILENO, line, line.count)
    _exit(1)
  }
  // The note would garble the line that a shell completes.
  if let note = environment.openBao.note, environment.variables["COMP_LINE"] == nil {
    environment.writeError(note, color: .yellow)
  }
  environment.commit = Version.commit
  environment.engineTypes = { Parts.engines }
  let status = runCommand(
    Array(CommandLine.arguments.dropFirst()), of: .program, programName: calledName, environment: environment)
  // Without exit handlers: they would free the memory of libraries that other threads still use.
  fflush(nil)
  _exit(StandardOutput.exitStatus(after: status))
}
