internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct OperatorRekeyCommand: Command {
  /// Vault's and OpenBao's names of the command. Each uses the routes that the policies of its users name.
  enum Name: String {
    case rekey
    case rotateKeys = "rotate-keys"
  }

  private let name: Name
  var words: [String] { ["operator", name.rawValue] }
  var synopsis: String { name == .rekey ? "Replace the unseal keys" : "Replace the unseal keys, by OpenBao's routes" }
  let usage = "[KEY]"
  var details: String {
    """
    -init starts the operation and sets how many new unseal keys to create. Then run the command
    once for each current unseal key. The last run prints the new keys. With -init -verify, the new
    keys become valid only after you have entered them once with -verify.

        $ coffer operator \(name.rawValue) -init -key-shares=5 -key-threshold=3
        $ coffer operator \(name.rawValue)
    """
  }
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.client, .format]
  private let initiate = OperatorFlags.initiate
  private let cancel = OperatorFlags.cancel
  private let status = OperatorFlags.status
  private let verify = Flag<Bool>(
    "verify", "With -init: require verification of the new keys. Otherwise: apply the command to the verification.")
  private let nonce = OperatorFlags.nonce
  private let target = Flag<String>("target", default: "barrier", "Keys to replace: \"barrier\" or \"recovery\".")
  private let keyShares = Flag<Int64>("key-shares", aliases: ["n"], default: 5, "Number of keys to create.")
  private let keyThreshold = Flag<Int64>(
    "key-threshold", aliases: ["t"], default: 3, "Number of keys that are needed.")
  private let recoveryUnseal = Flag<Bool>(
    "recovery-keys-unseal",
    "With -target=recovery: whether the new keys can also unseal the server if all its seals are lost.")
  private let pgpKeys = OperatorFlags.pgpKeys
  private let backup = Flag<Bool>("backup", "Also store the encrypted new keys on the server.")
  private let backupRetrieve = Flag<Bool>("backup-retrieve", "Show the keys that -backup stored.")
  private let backupDelete = Flag<Bool>("backup-delete", "Delete the keys that -backup stored.")
  var flags: [any AnyFlag] {
    [
      initiate, cancel, status, verify, nonce, target, keyShares, keyThreshold, recoveryUnseal, pgpKeys, backup,
      backupRetrieve, backupDelete,
    ]
  }

  init(name: Name) { self.name = name }

  func run(_ call: Invocation) throws(CommandFailure) {
    if call.isSet(pgpKeys) { try OperatorFlags.requireInit(for: pgpKeys, call) }
    if call[backup] { try OperatorFlags.requireInit(for: backup, call) }
    if call.isSet(recoveryUnseal) { try OperatorFlags.requireInit(for: recoveryUnseal, call) }
    let output = try call.output()
    let base: String
    switch call[target] {
    case "barrier": base = name == .rekey ? "sys/rekey" : "sys/rotate/root"
    case "recovery", "hsm": base = name == .rekey ? "sys/rekey-recovery-key" : "sys/rotate/recovery"
    case let other: throw .local("Unknown target: \(other)")
    }
    let client = try call.client()
    func attempt(_ what: String, _ request: APIRequest) throws(CommandFailure) -> JSONObject {
      try call.attempt(what) { () throws(APIError) in try client.state(request) }
    }
    func done(_ what: String, _ request: APIRequest, _ message: String) throws(CommandFailure) {
      _ = try call.attempt(what) { () throws(APIError) in try client.accepted(request) }
      output.line(message)
    }
    let area = call[verify] && !call[initiate] ? "verify" : "init"
    if call[backupDelete] {
      return try done(
        "Error deleting backed-up keys", APIRequest("DELETE", backupPath(base)),
        "Success! Delete backup keys (if they existed)")
    }
    if call[backupRetrieve] {
      let backup = try attempt("Error retrieving backed-up keys", APIRequest("GET", backupPath(base)))
      return output.data(backup)
    }
    if call[initiate] { return try begin(call, output, base, attempt) }
    if call[cancel] {
      var request = APIRequest("DELETE", "\(base)/\(area)")
      if call.isSet(nonce) { request.body = JSONText(["nonce": .string(call[nonce])] as JSONObject).bytes }
      let what = "Error canceling rekey"
      let message = "Success! Canceled rekeying (if it was started)"
      guard area == "verify" else { return try done(what, request, message) }
      // The server responds with the state of the verification, which begins anew.
      _ = try attempt(what, request)
      return output.line(message)
    }
    let state = try attempt("Error getting rekey status", APIRequest("GET", "\(base)/\(area)"))
    if call[status] { return show(state, output) }
    guard state["started"]?.boolValue == true else {
      throw .local(
        "No rekey is in progress. Start one with \"\(call.programName) operator \(name.rawValue) -init\".")
    }
    let currentNonce = state["nonce"]?.stringValue ?? ""
    let share = try EnteredKeyShare(call, nonce: call[nonce], currentNonce: currentNonce)
    let path = area == "verify" ? "\(base)/verify" : "\(base)/update"
    let body: JSONObject = ["key": .string(share.key), "nonce": .string(share.nonce)]
    let response = try attempt("Error posting unseal key", APIRequest("PUT", path, body: body))
    finish(response, output, isVerification: area == "verify")
  }

  private func backupPath(_ base: String) -> String {
    base == "sys/rekey-recovery-key" ? "sys/rekey/recovery-key-backup" : base + "/backup"
  }

  private func begin(
    _ call: Invocation, _ output: Output, _ base: String,
    _ attempt: (String, APIRequest) throws(CommandFailure) -> JSONObject
  ) throws(CommandFailure) {
    var body: JSONObject = [
      "secret_shares": .int(call[keyShares]), "secret_threshold": .int(call[keyThreshold]),
      "backup": .bool(call[backup]), "require_verification": .bool(call[verify]),
    ]
    if call.isSet(recoveryUnseal) { body["recovery_keys_unseal"] = .bool(call[recoveryUnseal]) }
    if call.isSet(pgpKeys) { body["pgp_keys"] = .array(try OperatorFlags.keys(call[pgpKeys], call)) }
    let state = try attempt("Error initializing rekey", APIRequest("PUT", "\(base)/init", body: body))
    if output.isTable && !call.isSet(pgpKeys) {
      // A server with auto-unseal creates no unseal keys, whatever number is requested.
      let createsKeys = state["n"]?.int64Value == call[keyShares]
      call.warn(
        createsKeys
          ? "WARNING! The new keys will be printed unencrypted, and only once.\n"
          : "The server uses auto-unseal: this operation replaces its root key and creates no unseal keys. "
            + "To replace the recovery keys, use -target=recovery.\n")
    }
    show(state, output)
  }

  private func show(_ state: JSONObject, _ output: Output) {
    if !output.isTable { return output.structured(.object(state)) }
    func text(_ name: String) -> String { state[name].cell }
    let started = state["started"]?.boolValue ?? false
    var rows = [("Nonce", text("nonce")), ("Started", String(started))]
    if started {
      // The state of a verification does not contain `required`.
      let needed = state["required"] != nil ? text("required") : text("t")
      rows += [
        ("Rekey Progress", "\(text("progress"))/\(needed)"), ("New Shares", text("n")), ("New Threshold", text("t")),
      ]
      if state["verification_required"] != nil {
        rows.append(("Verification Required", text("verification_required")))
      }
      if !text("verification_nonce").isEmpty { rows.append(("Verification Nonce", text("verification_nonce"))) }
    }
    if let prints = state["pgp_fingerprints"]?.arrayValue, !prints.isEmpty {
      rows.append(("PGP Fingerprints", JSONValue.array(prints).plainText))
      rows.append(("Backup", text("backup")))
    }
    output.line(Table.keyValue(rows))
  }

  private func finish(_ response: JSONObject, _ output: Output, isVerification: Bool) {
    guard response["complete"]?.boolValue == true else { return show(response, output) }
    if !output.isTable { return output.structured(.object(response)) }
    if isVerification { return output.line("Success! The new keys are verified and valid from now on.") }
    let keys = response["keys_base64"]?.arrayValue ?? []
    if keys.isEmpty {
      return output.line(
        "Success! The root key was replaced for all configured seals. The recovery keys stay the same.")
    }
    let prints = response["pgp_fingerprints"]?.arrayValue ?? []
    for (i, key) in keys.enumerated() {
      let fingerprint = i < prints.count ? " fingerprint: \(prints[i].plainText); value" : ""
      output.line("Key \(i + 1)\(fingerprint): \(key.plainText)")
    }
    output.line("\nOperation nonce: \(response["nonce"]?.plainText ?? "")\n")
    if response["verification_required"]?.boolValue == true {
      output.line("The new keys are not valid yet. Enter enough of them with -verify and this nonce:")
      output.line("Verification nonce: \(response["verification_nonce"]?.plainText ?? "")")
    } else {
      output.line("Success! The new keys are valid from now on. The old keys are no longer valid.")
    }
  }
}
