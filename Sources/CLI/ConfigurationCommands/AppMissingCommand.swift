internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

struct AppMissingCommand: Command {
  let words = ["app", "missing"]
  let synopsis = "List the values that nobody has entered yet"
  let usage = "[FOLDER | FILE... | VALUES.yaml...]"
  let details = """
    Compares the values that applications need with the names of those that are stored. The command
    does not read any value.

        $ coffer app missing

    The exit status is 0 if nothing is missing, 2 if a value is, and 1 after an error.
    """
  let arity = Arity.atLeast(0)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]
  var flags: [any AnyFlag] { [ConfigurationFolder.variable] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let declared = try ConfigurationFolder.read(call, call.arguments)
    let missing: [MissingValue]
    do throws(CommandFailure) {
      let client = try call.client()
      var stored: StringMap<StoredSecretKeys> = [:]
      try call.attempt("Error reading the names of stored values") { () throws(APIError) in
        for part in declared.tree {
          stored.merge(try ApplicationSecretStore(client.entering(part.namespace)).read(part.secrets)) { $1 }
        }
      }
      let labels = declared.applicationLabels
      missing = declared.tree.flatMap(\.secrets).flatMap { secret in
        let keys = stored[secret.title]?.keys ?? []
        return secret.entered.filter { !keys.contains($0.key) }.map {
          MissingValue(app: labels[secret.namespace + secret.app] ?? secret.app, secret: secret, value: $0)
        }
      }
    } catch { throw error.asLocal }
    if !output.isTable {
      output.structured(
        .array(
          missing.map {
            [
              "app": .string($0.app), "secret": .string($0.secret.title), "key": .string($0.value.key),
              "kind": .string($0.value.kind.rawValue), "description": .string($0.value.description),
            ]
          }))
    } else if missing.isEmpty {
      output.line("Nothing is missing.")
    } else {
      let rows = missing.map {
        [$0.app, $0.secret.title, $0.value.key, $0.value.kind.rawValue, $0.value.description]
      }
      output.line(Table.text(header: ["Application", "Secret", "Key", "Kind", "Description"], rows: rows))
    }
    if !missing.isEmpty { throw CommandFailure(status: 2) }
  }
}

private struct MissingValue {
  let app: String
  let secret: ApplicationSecret
  let value: EnteredValue
}
