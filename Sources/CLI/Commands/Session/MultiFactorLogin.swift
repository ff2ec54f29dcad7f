internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// The second step of a login with multi-factor authentication.
enum MultiFactorLogin {
  /// Validates the second factor if there is exactly one method and a terminal for prompts.
  /// - Returns: nil if the user has to send the validation request.
  static func finish(_ call: Invocation, _ secret: Secret) throws(CommandFailure) -> Secret? {
    guard let requirement = secret.auth?.multiFactor, let id = requirement["mfa_request_id"]?.stringValue else {
      return secret
    }
    let constraints = requirement["mfa_constraints"]?.objectValue?.members ?? []
    let methods = constraints.map { $0.value["any"]?.arrayValue ?? [] }
    let canAsk = call.environment.isInputTerminal && !call[ClientFlags.nonInteractive]
    guard methods.count == 1, methods[0].count == 1, let method = methods[0].first, canAsk else { return nil }
    let name = method["id"]?.stringValue ?? ""
    let type = method["type"]?.stringValue ?? ""
    var passcode = ""
    if method["uses_passcode"]?.boolValue == true {
      passcode = try LoginPrompt.ask(call, "Passcode of method \(type) (will be hidden)") ?? ""
    } else {
      call.warn("Confirm the login with method \(type).")
    }
    let client = try call.client(withToken: false)
    let body: JSONObject = [
      "mfa_request_id": .string(id), "mfa_payload": .object(JSONObject([(name, JSONValue.strings([passcode]))])),
    ]
    let validated = try call.attempt("Error authenticating") { () throws(APIError) in
      try client.post("sys/mfa/validate", body)
    }
    return validated ?? secret
  }

  /// Explains how to continue after the response was printed.
  static func explain(_ call: Invocation, _ output: Output) {
    guard output.isTable else { return }
    call.warn(
      "A second factor is required: send it with \"\(call.programName) write sys/mfa/validate @payload.json\".")
  }
}
