internal import CommandFramework
internal import Primitives

struct VersionCommand: Command {
  let words = ["version"]
  let synopsis = "Print the version of this program"
  let arity = Arity.atLeast(0)
  let sharedFlags: SharedFlags = []

  func run(_ call: Invocation) throws(CommandFailure) { call.print(call.environment.versionLine) }
}
