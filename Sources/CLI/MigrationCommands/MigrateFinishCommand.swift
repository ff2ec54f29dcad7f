internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// `coffer migrate finish`: deletes the data of the old server, which a server has found in its storage folder.
struct MigrateFinishCommand: Command {
  let words = ["migrate", "finish"]
  let synopsis = "End the way back to Vault or OpenBao, and delete its old data"
  let details = """
    A server that has converted the data of a Vault in its own storage folder keeps the old data for
    the way back. This command checks that the server can read all converted values, asks, and lets
    all nodes delete the old data. It needs sudo on sys/migration.

    It refuses while `coffer doctor` names a transit key that may have been converted with a wrong
    type, because only the old data may decrypt its ciphertexts.

        $ coffer migrate finish
    """
  let sharedFlags: SharedFlags = [.client]
  private let force = Flag<Bool>("force", aliases: ["f"], "Do not ask.")
  private let droppedKeys = Flag<[String]>(
    "drop-key", "Path of such a transit key whose ciphertexts nobody needs to decrypt. Repeatable.")
  var flags: [any AnyFlag] { [force, droppedKeys] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let client = try call.client()
    let migration = try call.attempt("Error reading the state of the migration") { () throws(APIError) in
      try client.read("sys/migration")
    }
    guard let data = migration?.data, data["converted"] != nil else {
      throw .local("This server has not converted the data of a Vault or OpenBao")
    }
    if data["finished"]?.boolValue == true {
      return call.print("The way back has ended already. Each node deletes its old data when it is unsealed.")
    }
    let program = data["program"]?.stringValue ?? "the old server"
    if !call[force] { try confirm(data, of: program, call) }
    let query = call[droppedKeys].isEmpty ? [] : [(name: "drop_keys", value: call[droppedKeys].joined(separator: ","))]
    _ = try call.attempt("Error finishing the migration") { () throws(APIError) in
      try client.delete("sys/migration", query: query)
    }
    call.print("Success! All nodes delete the old data. Also delete snapshots and backups of \(program).")
  }

  private func confirm(_ data: JSONObject, of program: String, _ call: Invocation) throws(CommandFailure) {
    guard call.environment.isInputTerminal else {
      throw .local("This deletes the old data of \(program) on all nodes. Add -force to do so without a question")
    }
    let location = data["location"]?.stringValue.map { " (\($0))" } ?? ""
    let question =
      "The data was converted on \(data["converted"]?.stringValue ?? "an unknown day"). Delete the old data of "
      + "\(program)\(location) on all nodes? There is no way back afterwards. Type yes: "
    call.environment.writeErrorBytes(Array(question.utf8))
    guard call.environment.readLine(false)?.trimmingWhitespace() == "yes" else {
      throw .local("Nothing was deleted")
    }
  }
}
