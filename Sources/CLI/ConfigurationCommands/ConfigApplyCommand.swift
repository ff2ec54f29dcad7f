internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import Primitives

struct ConfigApplyCommand: Command {
  let words = ["config", "apply"]
  let synopsis = "Change the server to what files declare"
  let usage = "[FOLDER | FILE... | VALUES.yaml...]"
  let details = """
    Makes the changes that "config plan" shows. With -owner or -configmap, it deletes the policies and
    login roles that these files declared before, and declare no longer. Without an owner, it names
    those of a removed application, and exits with status 2.

    Other objects that the files do not declare stay, unless -prune is set. Namespaces, mounts, audit
    devices, keys and policies of emergency accesses are deleted only if -allow-destroy names them.

    Applications get their generated values once. Values that exist never change, and one that was
    moved or deleted is an error.

    Secrets are sent when an object is created. To send one again, raise the "version" of its object.
    A rotation sends its new value to the objects that refer to it. If it could not, this command does.

        $ coffer config apply -owner=platform
        $ coffer config apply -allow-destroy=old-kv

    With -watch, the command keeps running. It applies the files when they change, undoes changes by
    hand, runs rotations that are due, and reports as log lines, metrics and Events of Kubernetes.

        $ coffer config apply -watch -configmap=coffer-configuration -role=configuration

    Before its first change, the command checks fields, policies, secrets, mount types and paths, and
    the connections of database roles. An object counts as absent only if the server itself says so.
    Each change is read back, and must have had its effect, unless it only sends a secret again. If the
    server refuses a change, the command makes those that do not need it, and then fails and names it.
    The next run makes those that are left.
    """
  let arity = Arity.atLeast(0)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]
  var flags: [any AnyFlag] { ChangeFlags.all + RoleLogin.flags + WatchFlags.all + [Ownership.flag] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let login = try RoleLogin(call)
    if try WatchFlags.isWatching(call), !call.asksForPolicy { return try ConfigurationWatch.run(call, login) }
    if call.isSet(WatchFlags.configMap) { throw .local("-output-policy needs the files instead of -configmap") }
    let options = ChangeFlags.comparison(call)
    let declared = try ConfigurationFolder.read(call, for: options, makesChanges: true)
    let owner = try Ownership.given(call)
    try login.session { client throws(CommandFailure) in
      var comparison = try ServerComparison(declared, client, options, for: call)
      comparison.planRemoval(owner: owner, call, warn: call.warn)
      comparison.printPlan(output)
      try comparison.apply(call.environment, for: call)
      if output.isTable, !comparison.isEmpty { output.line("Success! Made all changes.") }
    }
  }
}
