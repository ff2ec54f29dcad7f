internal import CommandFramework
internal import ConfigurationAsCode
internal import Primitives

struct ConfigDiagramCommand: Command {
  let words = ["config", "diagram"]
  let synopsis = "Draw the mounts and who uses them"
  let usage = "[FOLDER | FILE... | VALUES.yaml...]"
  let details = """
    Prints a Mermaid flowchart, which GitHub, GitLab and Gitea draw in Markdown files. Needs no
    server.

        $ coffer config diagram > secrets.mmd
    """
  let arity = Arity.atLeast(0)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = []
  var flags: [any AnyFlag] { [ConfigurationFolder.variable] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let declared = try ConfigurationFolder.read(call, call.arguments)
    call.environment.writeOutput(Array(Diagram.text(declared.tree.flatMap(\.objects)).utf8))
  }
}
