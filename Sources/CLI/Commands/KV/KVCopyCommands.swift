internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// The shared implementation of `kv cp` and `kv mv`.
private struct KVTransfer {
  let newest = Flag<Bool>(
    "newest",
    "Copy only the newest version, without the settings. By default, all versions and the settings are copied.")
  let force = Flag<Bool>(
    "force", aliases: ["f"], "Overwrite existing secrets. A versioned engine keeps their old versions.")
  let dryRun = Flag<Bool>("dry-run", "Only show which secrets would be written.")
  let recursive = Flag<Bool>(
    "recursive", aliases: ["r"], "Include all secrets below SOURCE, like a slash at its end.")
  var flags: [any AnyFlag] { [newest, force, dryRun, recursive] }

  func run(_ call: Invocation, removes: Bool) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let source = try KVPath(call, client, mount: "", argument: call.argument(0))
    let destination = try KVPath(call, client, mount: "", argument: call.argument(1))
    let copier = KVCopier(
      call: call, client: client, source: source, destination: destination, isNewestOnly: call[newest],
      overwrites: call[force])
    try call.showPolicy { policy in
      let isTree = isTree(call, source)
      copier.require(
        from: isTree ? Self.folder(source) + "*" : source.key,
        to: isTree ? Self.folder(destination) + "*" : Self.target(call, source, destination), removes: removes,
        &policy)
      if isTree { KVTree(root: source, client: client).require(below: Self.folder(source), &policy) }
    }
    try source.refuseAPISpelling(of: isTree(call, source) ? Self.folder(source) : source.key, call, client)
    let pairs = try pairs(call, client, source, destination)
    if isTree(call, source) || Self.isFolder(call.argument(1)) {
      try destination.refuseAPISpelling(of: Self.folder(destination), call, client)
    }
    if !destination.key.isEmpty {
      for (_, key) in pairs { try destination.refuseAPISpelling(of: key, call, client) }
    }
    let isInPlace = isInPlace(call, source, destination)
    var done: [JSONValue] = []
    for (index, (from, to)) in pairs.enumerated() {
      call.environment.showProgress(removes ? "Moving" : "Copying", done: index, of: pairs.count)
      let old = "\(source.mount)/\(from)"
      let new = "\(destination.mount)/\(to)"
      if isInPlace || old == new { throw .local("\(old) cannot be copied to itself") }
      guard let content = try copier.read(from) else {
        guard isTree(call, source) else { throw .remote("No value found at \(source.api("data", from))") }
        call.warn("Skipped, because its newest version is deleted: \(old)")
        continue
      }
      if removes && !content.deleted.isEmpty {
        let list = content.deleted.map(String.init).joined(separator: ", ")
        throw .remote(
          "\(old) has deleted versions that would be lost (\(list)): undelete or destroy them first, or use -newest")
      }
      if !call[dryRun] {
        try copier.write(content, to: to)
        if removes { try copier.remove(from, content) }
      }
      if output.isTable { output.line(Table.printable("\(old) -> \(new)")) }
      done.append(["source": .string(old), "destination": .string(new)])
    }
    if done.isEmpty { throw .remote("Nothing was changed: no secret below \(source.address) has a current value") }
    if !output.isTable { return output.structured(.array(done)) }
    if call[dryRun] { return output.line("Nothing was written.") }
    output.line("Success! \(removes ? "Moved" : "Copied") \(done.count) secret\(done.count == 1 ? "" : "s").")
  }

  /// Pairs of source and destination keys. A source that ends with a slash means all keys below it.
  private func pairs(
    _ call: Invocation, _ client: APIClient, _ source: KVPath, _ destination: KVPath
  ) throws(CommandFailure) -> [(String, String)] {
    guard isTree(call, source) else { return [(source.key, Self.target(call, source, destination))] }
    let folder = Self.folder(destination)
    let top = Self.folder(source)
    call.environment.showProgress("Listing the secrets")
    let keys = try KVTree(root: source, client: client).keys(below: top, call) { (path) throws(CommandFailure) in
      throw .remote("The token is not allowed to list \(path)")
    }
    if keys.isEmpty { throw .remote("No value found at \(source.api("metadata", top))") }
    return keys.map { ($0, folder + String(decoding: $0.utf8.dropFirst(top.utf8.count), as: UTF8.self)) }
  }

  /// Whether both arguments name one place. Doubled slashes and dot segments do not reach the server.
  private func isInPlace(_ call: Invocation, _ source: KVPath, _ destination: KVPath) -> Bool {
    let (from, to) =
      isTree(call, source)
      ? (Self.folder(source) + "key", Self.folder(destination) + "key")
      : (source.key, Self.target(call, source, destination))
    return RequestTarget.path("\(source.mount)/\(from)") == RequestTarget.path("\(destination.mount)/\(to)")
  }

  private func isTree(_ call: Invocation, _ source: KVPath) -> Bool {
    source.key.isEmpty || call[recursive] || Self.isFolder(call.argument(0))
  }

  /// The key of the copy of a single secret. In a folder, it keeps its name.
  private static func target(_ call: Invocation, _ source: KVPath, _ destination: KVPath) -> String {
    let folder = folder(destination)
    let name = source.key.split(separator: "/").last.map(String.init) ?? source.key
    return folder.isEmpty || isFolder(call.argument(1)) ? folder + name : destination.key
  }

  /// The path as a folder, with a slash at its end.
  private static func folder(_ path: KVPath) -> String { path.key.isEmpty ? "" : path.key + "/" }

  private static func isFolder(_ argument: String) -> Bool { argument.trimmingWhitespace().hasSuffix("/") }
}

struct KVCopyCommand: Command {
  let words = ["kv", "cp"]
  let synopsis = "Copy a secret or a folder"
  let usage = "SOURCE DESTINATION"
  let details = """
    Copies a secret with its versions and settings. If the source ends with a slash, or with
    -recursive, all secrets below it are copied. Source and destination can be different mounts and
    different versions of the engine. Version 1 stores only one version of a secret, so copying to
    it needs -newest. Existing secrets are not overwritten without -force. Deleted versions are not
    copied.

        $ coffer kv cp secret/app secret/app-test
        $ coffer kv cp -newest secret/team/ apps/team/

    The other versions are renumbered: 2 and 5 become 1 and 2. A secret whose newest version is deleted
    is not copied, so that no old value becomes current. In a folder, it is skipped with a warning.
    """
  let arity = Arity.exactly(2)
  let argumentKinds: [ArgumentKind] = [.secret, .secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let transfer = KVTransfer()
  var flags: [any AnyFlag] { transfer.flags }

  func run(_ call: Invocation) throws(CommandFailure) { try transfer.run(call, removes: false) }
}

struct KVMoveCommand: Command {
  let words = ["kv", "mv"]
  let synopsis = "Move a secret or a folder"
  let usage = "SOURCE DESTINATION"
  let details = """
    Copies like "kv cp", and then removes the source with all its versions, also with -newest. A
    secret is removed only after its copy is complete. If the command fails, run it again to move
    the rest.

        $ coffer kv mv secret/app secret/shop/app
        $ coffer kv mv secret/team/ apps/team/

    A secret with deleted versions is refused without -newest, because they would be lost.
    The source stays if somebody changes it during the copy.
    """
  let arity = Arity.exactly(2)
  let argumentKinds: [ArgumentKind] = [.secret, .secret]
  let sharedFlags: SharedFlags = [.client, .format]
  private let transfer = KVTransfer()
  var flags: [any AnyFlag] { transfer.flags }

  func run(_ call: Invocation) throws(CommandFailure) { try transfer.run(call, removes: true) }
}
