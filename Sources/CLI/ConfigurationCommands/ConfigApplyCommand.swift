internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import Primitives

struct ConfigApplyCommand: Command {
  let words = ["config", "apply"]
  let synopsis = "Change the server to what files declare"
  let usage = "[FOLDER | FILE...]"
  let details = """
    Makes the changes that "config plan" shows. Objects that the files do not declare stay, unless
    -prune is set. Mounts, audit devices, keys and policies of emergency accesses are deleted only if
    -allow-destroy names them.

    Applications get their generated values once; values that exist never change.

    Secrets are sent when an object is created. To send one again, raise the "version" of its object.

        $ coffer config apply
        $ coffer config apply -allow-destroy=old-kv
    """
  let arity = Arity.atLeast(0)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]
  var flags: [any AnyFlag] { ChangeFlags.all }
  private static let advice =
    "Changes that were made stay. Correct the cause and repeat the command: it makes those that are left."

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let comparison = try ServerComparison(call, client, ChangeFlags.comparison(call), makesChanges: true)
    comparison.printPlan(output)
    try comparison.checkRefusals()
    let secrets = try SecretResolver(environment: call.environment, client: client).secrets(of: comparison.changes)
    let writer = ChangeWriter(client, store: comparison.declared.versionStore) {
      (reference: SecretReference) throws(ConfigurationFileError) -> String in
      guard let secret = secrets[reference.text] else {
        throw ConfigurationFileError("\(reference.text) was not read")
      }
      return secret
    }
    for (done, change) in comparison.changes.enumerated() {
      do throws(ChangeWriter.Failure) { try writer.make(change) } catch {
        throw .remote(
          "Error changing \(change.object.title), after \(done) other change\(done == 1 ? "" : "s"): \(error)\n\n"
            + Self.advice)
      }
    }
    do throws(ChangeWriter.Failure) { try writer.complete(comparison.changes) } catch {
      throw .remote("Error allowing new clients to use their keys: \(error)\n\nRepeat the command.")
    }
    let store = SecretStore(client)
    for change in comparison.secretChanges {
      do throws(APIError) { try store.add(change, random: call.environment.random) } catch {
        throw .remote("Error adding values to \(change.secret.title): \(error)\n\n\(Self.advice)")
      }
    }
    if output.isTable, !comparison.isEmpty { output.line("Success! Made all changes.") }
  }
}
