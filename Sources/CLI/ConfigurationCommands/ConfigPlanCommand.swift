internal import CommandFramework
internal import Primitives

struct ConfigPlanCommand: Command {
  let words = ["config", "plan"]
  let synopsis = "Show what apply would change"
  let usage = "[FOLDER | FILE... | VALUES.yaml...]"
  let details = """
    Compares files with the server and changes nothing. Without arguments, the command reads the
    .hcl files of the current folder and of the folders below it. docs/start/configuration-as-code.md
    describes them. The plan also shows who gains and who loses access, if the token has update and
    sudo on sys/policies/preview. With the -owner of "config apply", it shows what that deletes.

        $ coffer config plan
        $ coffer config plan -var env=sandbox infrastructure/
        $ coffer config plan -owner=coffer-configuration values.yaml
    """
  let arity = Arity.atLeast(0)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]
  private let strict = Flag<Bool>("strict", "Exit with status 1 if apply would refuse a change.")
  var flags: [any AnyFlag] { ChangeFlags.all + [Ownership.flag, strict] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    let options = ChangeFlags.comparison(call)
    var comparison = try ServerComparison(ConfigurationFolder.read(call, for: options), client, options, for: call)
    let owner = try Ownership.given(call)
    comparison.planRemoval(owner: owner, call, warn: call.warn)
    let failures = (comparison.removal?.failures ?? []).map(\.text)
    if owner == nil { for text in failures { call.warn("Warning: " + text) } }
    for warning in comparison.rulesWithoutData { call.warn("Warning: " + warning) }
    try comparison.printPlan(call.output(), access: AccessPlan(comparison, warn: call.warn))
    if call[strict] { try comparison.checkRefusals() }
    if let omission = comparison.omission { throw .remote(omission) }
    guard let owner else { return }
    if let error = comparison.removal?.readError {
      throw .remote("Cannot read \(owner.path) (\(error.summary)), so the plan lacks what was removed from the files")
    }
    if !failures.isEmpty { throw .remote(failures.joined(separator: "\n\n")) }
  }
}
