internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct RecoveryKeysCreateCommand: Command {
  let words = ["operator", "recovery-keys", "create"]
  let synopsis = "Create the recovery keys of a server that has none"
  let details = """
    A server that has initialized itself may have no recovery keys. This command creates them and
    prints them once. They approve a new root token or another seal. They cannot decrypt anything,
    so they do not replace a copy of the seal's key.

    It needs sudo on sys/recovery-keys, and works only while the server has neither recovery keys nor
    unseal keys. Afterwards, "operator rekey -target=recovery" replaces the keys.

        $ coffer operator recovery-keys create -key-shares=3 -key-threshold=2
    """
  let sharedFlags: SharedFlags = [.client, .format]
  private let keyShares = Flag<Int64>("key-shares", aliases: ["n"], default: 5, "Number of keys to create.")
  private let keyThreshold = Flag<Int64>(
    "key-threshold", aliases: ["t"], default: 3, "Number of keys that an operation needs.")
  private let pgpKeys = OperatorFlags.pgpKeys
  var flags: [any AnyFlag] { [keyShares, keyThreshold, pgpKeys] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    var client = try call.client()
    // A second attempt would be refused, and hide why the first one failed.
    client.configuration.retries.limit = 0
    var body: JSONObject = ["secret_shares": .int(call[keyShares]), "secret_threshold": .int(call[keyThreshold])]
    if call.isSet(pgpKeys) { body["pgp_keys"] = .array(try OperatorFlags.keys(call[pgpKeys], call)) }
    let response = try call.attempt("Error creating recovery keys") { () throws(APIError) in
      try client.state(APIRequest("PUT", "sys/recovery-keys", body: body))
    }
    guard output.isTable, let keys = response["keys_base64"]?.arrayValue else {
      return output.structured(.object(response))
    }
    for (index, key) in keys.enumerated() { output.line("Recovery Key \(index + 1): \(key.plainText)") }
    output.line(
      """

      Operations need \(call[keyThreshold]) of these keys. Give each key to a different person, and keep them outside
      this server. They cannot decrypt its data, so keep a copy of the seal's key, too.
      """)
  }
}
