internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

struct ConfigRotateCommand: Command {
  let words: [String] = ["config", "rotate"]
  let synopsis: String = "Run a declared rotation now"
  let usage: String = "NAME [FOLDER | FILE...]"
  let details: String = """
    Finishes an interrupted run of the block rotation "NAME", and then replaces its key. The command
    waits for the grace period. In a namespace or an application, the name is like team/shop/NAME.

        $ coffer config rotate openai
        $ coffer config rotate -leaked openai rotations/
    """
  let arity: Arity = .atLeast(1)
  let sharedFlags: SharedFlags = [.client, .format]
  private let leaked: Flag<Bool> = Flag(
    "leaked", "Revoke the old key without a grace period, and take over from another run.")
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
    try call.showPolicy { declared.require(for: rotation, &$0) }
    try RoleLogin(call).session { client throws(CommandFailure) in
      var vendor = HTTPVendor(rotation, call, client)
      vendor.checksFirst = !call[force]
      var run = try vendor.secretRotation()
      run.updateCopies = { CopyRun(declared.secrets(copying: rotation), client).failures }
      run.isUrgent = call[leaked]
      let versions = try run.rotate(with: vendor)
      output.data(["secret": .string(rotation.namespace + rotation.secret), "version": .int(versions.new)])
    }
  }
}
