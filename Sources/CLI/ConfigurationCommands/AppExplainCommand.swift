internal import CommandFramework
internal import ConfigurationAsCode
internal import Primitives

struct AppExplainCommand: Command {
  let words = ["app", "explain"]
  let synopsis = "Show what an application's declaration leads to"
  let usage = "NAME [FOLDER | FILE...]"
  let details = """
    Lists the objects and secrets of an application, and who can use them. Needs no server.

        $ coffer app explain billing
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.word([]), .file]
  let sharedFlags: SharedFlags = []
  var flags: [any AnyFlag] { [ConfigurationFolder.variable] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let declared = try ConfigurationFolder.read(call, Array(call.arguments.dropFirst()))
    guard let (app, part) = declared.application(at: call.argument(0)), let lines = part.explanation(of: app.name)
    else {
      throw declared.unknownApplication(call.argument(0))
    }
    for line in lines { call.print(line) }
  }
}

extension DeclaredConfiguration {
  /// - Parameter path: the name, after the path of its `namespace` block.
  func application(at path: String) -> (Application, DeclaredConfiguration)? {
    for part in tree {
      if let app = part.applications.first(where: { part.namespace + $0.name == path }) { return (app, part) }
    }
    return nil
  }

  func unknownApplication(_ name: String) -> CommandFailure {
    let names = tree.flatMap { part in part.applications.map { part.namespace + $0.name } }.sorted().joined(
      separator: ", ")
    return .local("No application is named \"\(name)\". Declared are: \(names.isEmpty ? "none" : names)")
  }
}
