internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct OperatorGenerateRootCommand: Command {
  let words = ["operator", "generate-root"]
  let synopsis = "Create a root token with unseal keys"
  let usage = "[KEY]"
  let details = """
    -init starts the operation and prints a one-time password (OTP). Then run the command once for
    each unseal key. The last run prints an encoded token, which you decode with -decode and the
    OTP.

        $ coffer operator generate-root -init
        $ coffer operator generate-root
        $ coffer operator generate-root -decode=ENCODED -otp=OTP

    -init, -status and -cancel need a token with sudo on sys/generate-root/attempt. Without such a
    token, run the command on the server's machine as the server's user: it then uses the socket in
    the data folder. With -nonce, unseal keys can be entered from any machine.
    """
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.client, .format]
  private let initiate = OperatorFlags.initiate
  private let cancel = OperatorFlags.cancel
  private let status = OperatorFlags.status
  private let nonce = OperatorFlags.nonce
  private let drToken = OperatorFlags.drToken
  private let recoveryToken = OperatorFlags.recoveryToken
  private let decode = Flag<String>(
    "decode", "Encoded token to decode; \"-\" reads it from standard input. Needs -otp.")
  private let makeOTP = Flag<Bool>("generate-otp", "Generate and print a one-time password.")
  private let otp = Flag<String>("otp", "One-time password for -init and -decode.")
  private let pgpKey = Flag<String>("pgp-key", "PGP public key that encrypts the token, instead of an OTP.").protecting
  var flags: [any AnyFlag] {
    [initiate, cancel, status, nonce, drToken, recoveryToken, decode, makeOTP, otp, pgpKey]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    if call[drToken] && call[recoveryToken] { throw .local("-dr-token and -recovery-token cannot be used together") }
    if call.isSet(pgpKey) { try OperatorFlags.requireInit(for: pgpKey, call) }
    let output = try call.output()
    let client = try call.client()
    let base =
      call[drToken]
      ? "sys/replication/dr/secondary/generate-operation-token"
      : call[recoveryToken] ? "sys/generate-recovery-token" : "sys/generate-root"
    let rootGeneration = RootGenerationClient(client: client, call: call, path: "\(base)/attempt")
    if call[makeOTP] {
      let length = Int(clamping: try rootGeneration.visibleStatus()?["otp_length"]?.int64Value ?? 0)
      let text = call.environment.random.base62(length > 0 && length <= 256 ? length : 28)
      return output.isTable ? output.bare(text) : output.structured(["otp": .string(text), "otp_length": .int(length)])
    }
    if call.isSet(decode) { return try decoded(call, output) }
    if call[cancel] {
      try rootGeneration.cancel()
      return output.line("Success! Root token generation canceled (if it was started)")
    }
    if call[initiate] {
      var body = JSONObject()
      if call.isSet(otp) { body["otp"] = .string(call[otp]) }
      if call.isSet(pgpKey) { body["pgp_key"] = try OperatorFlags.keys([call[pgpKey]], call).first ?? .null }
      let state = try rootGeneration.begin(body)
      if let text = state["otp"]?.stringValue, !text.isEmpty, output.isTable {
        call.warn("You need the one-time password below to decode the token. It is shown only once.\n")
      }
      return show(state, output)
    }
    if call[status] { return show(try rootGeneration.status(), output) }
    // With the nonce, an unseal key can be entered without permission to read the attempt.
    var currentNonce = call[nonce]
    if let state = call.isSet(nonce) ? try rootGeneration.visibleStatus() : try rootGeneration.status() {
      guard state["started"]?.boolValue == true else {
        throw .local(
          "No root generation is in progress. Start one with \"\(call.programName) operator generate-root -init\".")
      }
      currentNonce = state["nonce"]?.stringValue ?? ""
    }
    let share = try EnteredKeyShare(call, nonce: call[nonce], currentNonce: currentNonce)
    let body: JSONObject = ["key": .string(share.key), "nonce": .string(share.nonce)]
    show(
      try call.attempt("Error posting unseal key") { () throws(APIError) in
        try client.state(APIRequest("PUT", "\(base)/update", body: body))
      }, output)
  }

  /// Decodes the token: the encoded text XOR the one-time password.
  private func decoded(_ call: Invocation, _ output: Output) throws(CommandFailure) {
    var encoded = call[decode]
    if encoded == "-" { encoded = try call.trimmedInput() }
    encoded = encoded.trimmingWhitespace()
    if encoded.isEmpty { throw .local("Missing encoded value: use -decode=<string> to supply it") }
    let otp = Array(call[otp].utf8)
    if otp.isEmpty { throw .local("Missing otp: use -otp to supply it") }
    while encoded.hasSuffix("=") { encoded.removeLast() }
    guard let bytes = try? Base64.decode(encoded, padded: false) else {
      throw .local("Error decoding root token: the value is not base64")
    }
    guard bytes.count == otp.count else {
      throw .local("Error decoding root token: the one-time password and the token have different lengths")
    }
    let token = String(decoding: zip(bytes, otp).map { $0 ^ $1 }, as: UTF8.self)
    if output.isTable { output.bare(token) } else { output.structured(["token": .string(token)]) }
  }

  private func show(_ state: JSONObject, _ output: Output) {
    if !output.isTable { return output.structured(.object(state)) }
    func text(_ name: String) -> String { state[name].cell }
    var rows = [
      ["Nonce", text("nonce")], ["Started", text("started")], ["Progress", "\(text("progress"))/\(text("required"))"],
      ["Complete", text("complete")],
    ]
    for (name, title) in [("pgp_fingerprint", "PGP Fingerprint"), ("otp", "OTP")] where !text(name).isEmpty {
      rows.append([title, text(name)])
    }
    if (state["otp_length"]?.int64Value ?? 0) > 0 { rows.append(["OTP Length", text("otp_length")]) }
    if !text("encoded_token").isEmpty { rows.append(["Encoded Token", text("encoded_token")]) }
    output.line(Table.aligned(rows))
  }
}

/// An unseal key for an operation in progress.
struct EnteredKeyShare {
  let key: String
  let nonce: String

  /// A key from standard input needs an explicit nonce, so it cannot be used for another operation.
  init(_ call: Invocation, nonce: String, currentNonce: String) throws(CommandFailure) {
    switch call.argument(0) {
    case "-":
      if nonce.isEmpty { throw .local("Missing nonce value: specify -nonce when the key comes from standard input") }
      key = try call.trimmedInput()
    case "":
      call.warn("Operation nonce: \(currentNonce)")
      guard let typed = try LoginPrompt.ask(call, "Unseal Key (will be hidden)") else {
        throw .local("Missing unseal key: pass it as an argument or enter it on the terminal")
      }
      key = typed
    default:
      key = call.argument(0).trimmingWhitespace()
    }
    self.nonce = nonce.isEmpty ? currentNonce : nonce
  }
}
