internal import CommandFramework
internal import JSONText
internal import Primitives

/// Runs other commands of this program and reads their results.
struct OtherDiagnoses {
  let call: Invocation

  struct Result {
    let status: Int32
    let json: JSONValue?
    let error: String
  }

  /// Runs a command with `-format=json`, and with the connection settings of this one.
  func run(_ words: [String], _ arguments: [String] = []) -> Result {
    final class Printed {
      var output: [UInt8] = []
      var errors: [UInt8] = []
    }
    let printed = Printed()
    var environment = call.environment
    environment.writeOutput = { printed.output += $0 }
    environment.writeErrorBytes = { printed.errors += $0 }
    environment.isOutputTerminal = false
    environment.isErrorTerminal = false
    let connection: [Flag<String>] = [
      ClientFlags.address, ClientFlags.agentAddress, ClientFlags.authorityFile, ClientFlags.authorityFolder,
      ClientFlags.certificateFile, ClientFlags.keyFile, ClientFlags.serverName, ClientFlags.namespace,
    ]
    for flag in connection { if let text = call.given(flag) { environment.variables[flag.variable] = text } }
    if call[ClientFlags.skipVerify] { environment.variables[ClientFlags.skipVerify.variable] = "true" }
    let status = runCommand(
      words + ["-format=json"] + arguments, of: call.tree, programName: call.programName, environment: environment)
    return Result(
      status: status, json: try? JSONParser.parse(printed.output),
      error: String(decoding: printed.errors, as: UTF8.self).trimmingWhitespace())
  }
}
