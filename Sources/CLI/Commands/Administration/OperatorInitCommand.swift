internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct OperatorInitCommand: Command {
  let words = ["operator", "init"]
  let synopsis = "Initialize a new server and print its unseal keys"
  let details = """
    Creates the keys of a server that has no data yet, and prints the unseal keys and the first root
    token. They are printed only once and are not stored. If you lose too many unseal keys, you lose
    all data. With -status, the exit status is 0 if the server is initialized, 2 if it is not, and 1
    if the request fails.

        $ coffer operator init -key-shares=3 -key-threshold=2
    """
  let sharedFlags: SharedFlags = [.client, .format]
  private let status = Flag<Bool>("status", "Only check whether the server is initialized.")
  private let keyShares = Flag<Int64>("key-shares", aliases: ["n"], default: 5, "Number of unseal keys to create.")
  private let keyThreshold = Flag<Int64>(
    "key-threshold", aliases: ["t"], default: 3, "Number of unseal keys that are needed to unseal the server.")
  private let pgpKeys = OperatorFlags.pgpKeys
  private let rootKey = Flag<String>("root-token-pgp-key", "PGP public key that encrypts the root token.").protecting
  private let recoveryShares = Flag<Int64>(
    "recovery-shares", default: 5, "Number of recovery keys to create, if the server uses auto-unseal.")
  private let recoveryThreshold = Flag<Int64>(
    "recovery-threshold", default: 3, "Number of recovery keys that an operation needs.")
  private let recoveryKeys = Flag<[String]>("recovery-pgp-keys", "PGP public keys that encrypt the recovery keys.")
    .protecting
  private let recoveryUnseal = Flag<Bool>(
    "recovery-keys-unseal",
    "The recovery keys can also unseal the server if all its seals are lost. Then enough of them can also decrypt a "
      + "stolen snapshot.")
  private let storedShares = Flag<Int64>("stored-shares", default: -1, "No effect. Accepted for old scripts.")
  var flags: [any AnyFlag] {
    [
      status, keyShares, keyThreshold, pgpKeys, rootKey, recoveryShares, recoveryThreshold, recoveryKeys,
      recoveryUnseal, storedShares,
    ]
  }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    if call[status] { return try showStatus(call, client, output) }
    let body = try self.body(call, client)
    let response = try call.attempt("Error initializing") { () throws(APIError) in
      try client.state(APIRequest("PUT", "sys/init", body: body))
    }
    if output.isTable { show(response, call, output) } else { output.structured(.object(structure(response, call))) }
  }

  private func showStatus(_ call: Invocation, _ client: APIClient, _ output: Output) throws(CommandFailure) {
    let isInitialized: Bool
    do throws(CommandFailure) {
      let response = try call.attempt("Error checking init status") { () throws(APIError) in
        try client.state(APIRequest("GET", "sys/init"))
      }
      isInitialized = response["initialized"]?.boolValue ?? false
    } catch {
      throw error.asLocal
    }
    if output.isTable {
      output.line(isInitialized ? "Vault is initialized" : "Vault is not initialized")
    } else {
      output.structured(["Initialized": .bool(isInitialized)])
    }
    if !isInitialized { throw CommandFailure(status: 2) }
  }

  /// A server with auto-unseal creates recovery keys instead of unseal keys.
  private func body(_ call: Invocation, _ client: APIClient) throws(CommandFailure) -> JSONObject {
    var statusRequest = APIRequest("GET", "sys/seal-status")
    statusRequest.isPreflight = true
    var clientWithoutRetries = client
    clientWithoutRetries.configuration.retries.limit = 0
    let usesRecoveryKeys = (try? clientWithoutRetries.object(statusRequest))?["recovery_seal"]?.boolValue ?? false
    var body = JSONObject()
    if !usesRecoveryKeys || call.isSet(keyShares) { body["secret_shares"] = .int(call[keyShares]) }
    if !usesRecoveryKeys || call.isSet(keyThreshold) { body["secret_threshold"] = .int(call[keyThreshold]) }
    if usesRecoveryKeys || call.isSet(recoveryShares) { body["recovery_shares"] = .int(call[recoveryShares]) }
    if usesRecoveryKeys || call.isSet(recoveryThreshold) { body["recovery_threshold"] = .int(call[recoveryThreshold]) }
    if call.isSet(pgpKeys) { body["pgp_keys"] = .array(try OperatorFlags.keys(call[pgpKeys], call)) }
    if call.isSet(rootKey) {
      body["root_token_pgp_key"] = try OperatorFlags.keys([call[rootKey]], call).first ?? .null
    }
    if call[recoveryUnseal] { body["recovery_keys_unseal"] = true }
    if call.isSet(recoveryKeys) {
      body["recovery_pgp_keys"] = .array(try OperatorFlags.keys(call[recoveryKeys], call))
    }
    return body
  }

  private func show(_ response: JSONObject, _ call: Invocation, _ output: Output) {
    func list(_ name: String) -> [String] { response[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
    let keys = list("keys_base64")
    let recovery = list("recovery_keys_base64")
    for (i, key) in keys.enumerated() { output.line("Unseal Key \(i + 1): \(key)") }
    for (i, key) in recovery.enumerated() { output.line("Recovery Key \(i + 1): \(key)") }
    output.line("\nInitial Root Token: \(response["root_token"]?.stringValue ?? "")\n")
    if keys.isEmpty {
      output.line("Success! Vault is initialized")
      if recovery.isEmpty { return }
      output.line(
        """

        Recovery key initialized with \(recovery.count) key shares and a key threshold of \(call[recoveryThreshold]). Please
        securely distribute the key shares printed above.
        """)
      if call[recoveryUnseal] {
        output.line("They can also unseal the server if all its seals are lost, and decrypt a stolen snapshot.")
      }
      return
    }
    output.line(
      """
      The server is initialized with \(keys.count) unseal key\(keys.count == 1 ? "" : "s"). After every start, it \
      needs \(call[keyThreshold]) of them.
      The keys cannot be printed again. Give each key to a different person. Keep the root token in another place,
      or revoke it when the first policies exist.
      """)
  }

  private func structure(_ response: JSONObject, _ call: Invocation) -> JSONObject {
    func list(_ name: String) -> JSONValue { response[name].map { $0.isNull ? [] : $0 } ?? [] }
    let hasKeys = list("keys_base64") != []
    return [
      "unseal_keys_b64": list("keys_base64"), "unseal_keys_hex": list("keys"),
      "unseal_shares": .int(hasKeys ? call[keyShares] : 1), "unseal_threshold": .int(hasKeys ? call[keyThreshold] : 1),
      "recovery_keys_b64": list("recovery_keys_base64"), "recovery_keys_hex": list("recovery_keys"),
      "recovery_keys_shares": .int(hasKeys ? 0 : call[recoveryShares]),
      "recovery_keys_threshold": .int(hasKeys ? 0 : call[recoveryThreshold]),
      "root_token": response["root_token"] ?? .null,
    ]
  }
}
