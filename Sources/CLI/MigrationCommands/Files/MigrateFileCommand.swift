internal import Client
internal import CommandFramework
internal import Commands
internal import JSONText
internal import Primitives

/// `coffer migrate file`: writes the contents of a file as secrets.
struct MigrateFileCommand: Command {
  let words = ["migrate", "file"]
  let synopsis = "Import a .env, JSON, YAML or SOPS file, or an export of Bitwarden or 1Password"
  let usage = "KEY FILE"
  let details = """
    Each variable of a .env file, and each member of a JSON or YAML object, becomes a field of the
    secret KEY. Files that SOPS has encrypted are decrypted by the program "sops". Use - for standard
    input.

        $ coffer migrate file secret/app .env
        $ coffer migrate file secret/app app.enc.yaml

    With -each, the file contains several secrets: each member is an object, and becomes a secret
    below KEY.

        $ coffer migrate file -each secret/apps apps.json

    Each item that Bitwarden (.json, .zip, .csv) or 1Password (.1pux, .csv) has exported becomes the
    secret KEY/FOLDER/NAME. The command names everything that it leaves out.

        $ coffer migrate file -dry-run secret/team export.1pux

    The command refuses values that are still encrypted, and documents of other programs, such as
    Kubernetes objects. Notes name the values that another program could read differently.

    An existing secret is only changed with -force, so the command can be repeated.
    """
  let arity = Arity.exactly(2)
  let argumentKinds: [ArgumentKind] = [.secret, .file]
  let sharedFlags: SharedFlags = [.client]
  private let mount = KVFlags.mount
  private let type = Flag<String>(
    "type", "The file's format: \(ImportedFile.types). By default, its name and content decide.")
  private let each = Flag<Bool>("each", "Write a secret for each member.")
  private let force = Flag<Bool>("force", "Overwrite existing secrets.")
  private let dryRun = Flag<Bool>("dry-run", "Only show the secrets, their fields, and what is too large.")
  private let asIs = Flag<Bool>("as-is", "Store encrypted values and the documents of other programs as they are.")
  var flags: [any AnyFlag] { [mount, type, each, force, dryRun, asIs] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let file = call.argument(1)
    let content = try ImportedFile.read(file, type: call[type], isAsIs: call[asIs], call)
    let client = try call.client()
    let root = try KVPath(call, client, mount: call[mount], argument: call.argument(0))
    let folder = root.key.isEmpty ? "" : root.key + "/"
    var writer = SecretImport(call, to: root, client, overwrites: call[force], isDryRun: call[dryRun])
    switch content {
    case .values(let values, _) where call[each]:
      if let member = values.members.first(where: { $0.value.objectValue == nil }) {
        throw .local("\(file): with -each, every member must be an object, but \(member.name) is none")
      }
      try root.refuseAPISpelling(ofFolderWith: values.names, call, client)
      for (index, member) in values.members.enumerated() {
        call.environment.showProgress("Importing", done: index, of: values.count)
        try writer.write(member.value.objectValue ?? [:], to: folder + member.name)
      }
    case .values(let values, _):
      try root.refuseAPISpelling(of: root.key, call, client)
      try writer.write(values, to: root.key)
    case .passwords(let export):
      let paths = ItemPaths.paths(of: export.items)
      try root.refuseAPISpelling(ofFolderWith: paths, call, client)
      for (index, (item, path)) in zip(export.items, paths).enumerated() {
        call.environment.showProgress("Importing", done: index, of: export.items.count)
        try write(item, to: folder + path, plainKey: folder + ItemPaths.plainPath(of: item), &writer)
      }
    }
    for note in content.notes { writer.report("Note: \(note).") }
    try writer.finish()
  }

  /// - Parameter plainKey: the key of the item if no other one had its name.
  private func write(
    _ item: PasswordExport.Item, to key: String, plainKey: String, _ writer: inout SecretImport
  ) throws(CommandFailure) {
    var fields = item.fields
    // The path shows most names. A field keeps the others.
    if !item.name.isEmpty, !(key == item.name || key.hasSuffix("/" + item.name)) {
      var field = "name"
      while fields[field] != nil { field = "item " + field }
      fields[field] = .string(item.name)
    }
    let path = writer.root.api("data", key)
    if item.fields.isEmpty {
      writer.report("Left out: \(path) has no values")
    } else {
      try writer.write(fields, to: key)
      if item.state != .live { writer.report("Note: \(path) is \(item.state.rawValue) in the password manager.") }
      if key != plainKey {
        writer.report("Note: \(path) has a number, because another item is \(writer.root.api("data", plainKey)).")
      }
      for field in item.numbered {
        writer.report("Note: \(path) has another field named \(field.wanted), which became \(field.given).")
      }
    }
    for part in item.omitted { writer.report("Left out of \(path): \(part)") }
  }
}
