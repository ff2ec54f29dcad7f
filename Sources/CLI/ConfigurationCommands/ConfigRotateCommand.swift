internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import JSONText
internal import KVRotation
internal import Primitives

struct ConfigRotateCommand: Command {
  let words: [String] = ["config", "rotate"]
  let synopsis: String = "Run a declared rotation now"
  let usage: String = "NAME [FOLDER | FILE... | VALUES.yaml...]"
  let details: String = """
    Finishes an interrupted run of the block rotation "NAME", and then replaces its key, unless that
    run has published a password or a key with copies. The command waits for the grace period. In a
    namespace or an application, the name is like team/shop/NAME.

    Objects in the files that refer to a rotated field get the new value. If one cannot be written, the
    command fails and names it, and "config apply" finishes the rotation.

        $ coffer config rotate openai
        $ coffer config rotate -leaked openai rotations/
    """
  let arity: Arity = .atLeast(1)
  let sharedFlags: SharedFlags = [.client, .format]
  private let leaked: Flag<Bool> = Flag(
    "leaked", "Revoke the old key at once, take over from another run, and fail while the old key works.")
  private let force: Flag<Bool> = Flag("force", "Rotate also if the current value fails the check.")
  var flags: [any AnyFlag] { [leaked, force, ConfigurationFolder.variable] + RoleLogin.flags }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let declared = try ConfigurationFolder.read(call, Array(call.arguments.dropFirst()))
    let all = declared.tree.flatMap(\.rotations)
    let named = all.filter { $0.title == call.argument(0) }
    guard named.count == 1, let rotation = named.first else {
      let known = all.isEmpty ? "none" : all.map(\.title).joined(separator: ", ")
      throw .local("The files must declare one rotation \(PlainText.quoted(call.argument(0))). They have \(known)")
    }
    try call.showPolicy { policy in
      declared.require(for: rotation, &policy)
      for references in declared.references(to: rotation) { declared.require(forUpdating: references.object, &policy) }
    }
    try RoleLogin(call).session { client throws(CommandFailure) in
      let (session, vendor) = try rotation.session(call, client, in: declared)
      let grace: TimeSpan = rotation.grace ?? .minutes(10)
      let run = try session.rotate(
        with: vendor, call[leaked] ? .leak(isForced: call[force]) : .command(grace: grace, isForced: call[force]))
      output.data([
        "secret": .string(rotation.namespace + rotation.secret), "version": .int(run.publishedVersion ?? run.version),
      ])
      // Any leftover can be the leaked key, as when the command is repeated.
      if call[leaked], run.hasLeftovers {
        throw .remote(
          "The new value is published, but the leaked one may still work. Revoke it at the vendor. See: "
            + session.statusCommand)
      }
    }
  }
}
