internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import Primitives

struct AppExplainCommand: Command {
  let words = ["app", "explain"]
  let synopsis = "Show what an application's declaration leads to"
  let usage = "NAME [FOLDER | FILE... | VALUES.yaml...]"
  let details = """
    Lists the objects and secrets of an application, and who gets its policies. That needs no server.
    With a token, it also asks the server who has access, as "policy who-can" does, and what the
    application's logins get from entities and groups. That needs sudo. The exit status is 2 if the
    server's answer is missing or incomplete.

        $ coffer app explain billing
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.word([]), .file]
  let sharedFlags: SharedFlags = [.client]
  var flags: [any AnyFlag] { [ConfigurationFolder.variable] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let declared = try ConfigurationFolder.read(call, Array(call.arguments.dropFirst()))
    guard let (app, part) = declared.application(at: call.argument(0)), let lines = part.explanation(of: app.name)
    else {
      throw declared.unknownApplication(call.argument(0))
    }
    for line in lines { call.print(line) }
    let client = try call.client()
    guard !client.configuration.token.isEmpty else {
      return call.print("\nEntities, groups and tokens on the server can have access, too. Log in to see them.")
    }
    let access = try call.attempt { () throws(APIError) in
      try ApplicationAccess(app.name, in: part, client.entering(part.namespace))
    }
    for paragraph in access.paragraphs { call.print("\n" + paragraph) }
    guard access.gaps.isEmpty else {
      throw .remote((["The answer is incomplete."] + access.gaps.withoutDuplicates()).joined(separator: " "))
    }
  }
}

extension DeclaredConfiguration {
  /// - Parameter path: the name, after the path of its `namespace` block.
  func application(at path: String) -> (Application, DeclaredConfiguration)? {
    for part in tree {
      if let app = part.applications.first(where: { [$0.name, $0.label].map { part.namespace + $0 }.contains(path) }) {
        return (app, part)
      }
    }
    return nil
  }

  /// The names of the `app` blocks, by the namespace and the name that objects and secrets have of them.
  var applicationLabels: StringMap<String> {
    StringMap(tree.flatMap { part in part.applications.map { (part.namespace + $0.name, $0.label) } }) { $1 }
  }

  func unknownApplication(_ name: String) -> CommandFailure {
    let names = tree.flatMap { part in part.applications.map { part.namespace + $0.label } }.sorted().joined(
      separator: ", ")
    return .local("No application is named \"\(name)\". Declared are: \(names.isEmpty ? "none" : names)")
  }
}
