internal import CommandFramework
internal import ConfigurationAsCode
internal import Primitives

struct ConfigDriftCommand: Command {
  let words = ["config", "drift"]
  let synopsis = "Check whether the server differs from files"
  let usage = "[FOLDER | FILE... | VALUES.yaml...]"
  let details = """
    Reports changes that somebody made on the server, also objects that the files do not declare, of
    the kinds that they contain.

        $ coffer config drift -var env=production

    The exit status is 0 if there is no difference, 2 if there is one, and 1 after an error.
    """
  let arity = Arity.atLeast(0)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]
  var flags: [any AnyFlag] { [ConfigurationFolder.variable] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let comparison: ServerComparison
    do throws(CommandFailure) {
      var options = Comparison()
      options.deletesUndeclared = true
      let client = try call.client()
      comparison = try ServerComparison(ConfigurationFolder.read(call, for: options), client, options, for: call)
    } catch {
      throw error.asLocal
    }
    let changes = comparison.changes
    if !output.isTable {
      output.structured(comparison.json)
    } else if comparison.isEmpty {
      output.line("No differences.")
    } else {
      output.line("From the files to the server:\n")
      for change in changes { for line in ChangeText.driftLines(change) { output.line(line) } }
      comparison.printSecrets(output)
      let count = comparison.count
      output.line("\n\(count) difference\(count == 1 ? "" : "s").")
    }
    if let omission = comparison.omission { throw .local(omission) }
    if !comparison.isEmpty { throw CommandFailure(status: 2) }
  }
}
