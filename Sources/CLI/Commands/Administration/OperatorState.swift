internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Flags that several operator commands share.
enum OperatorFlags {
  static var pgpKeys: Flag<[String]> {
    Flag<[String]>("pgp-keys", "PGP public keys that encrypt the new keys: files or base64, separated by commas.")
      .protecting
  }
  static var nonce: Flag<String> {
    Flag<String>("nonce", "Nonce of the operation that the key is meant for.").protecting
  }
  static var initiate: Flag<Bool> { Flag("init", "Start the operation.") }
  static var cancel: Flag<Bool> { Flag("cancel", "Cancel the operation.") }
  static var status: Flag<Bool> { Flag("status", "Show the progress of the operation.") }
  static var recoveryToken: Flag<Bool> { Flag("recovery-token", "Create a recovery token instead of a root token.") }
  static var drToken: Flag<Bool> { Flag("dr-token", "Create a disaster recovery token instead of a root token.") }

  /// Converts PGP keys from base64 or files to the base64 form of the API.
  static func keys(_ texts: [String], _ call: Invocation) throws(CommandFailure) -> [JSONValue] {
    var keys: [JSONValue] = []
    for text in texts.flatMap({ $0.split(separator: ",").map(String.init) }) {
      if text.hasPrefix("keybase:") {
        throw .local(
          "Keys from keybase.io are not supported. Export the public key to a file and use its path: \(text)")
      }
      let path = text.hasPrefix("@") ? String(text.dropFirst()) : text
      switch call.environment.files.read(call.environment.expanded(path)) {
      case .success(let bytes): keys.append(.string(PGPKeyText.base64(bytes)))
      case .failure(let error):
        // There is no such file, so the text must be the key.
        if !PGPKeyText.isEncodedKey(text) { throw .local("Error reading PGP key: \(error)") }
        keys.append(.string(text))
      }
    }
    return keys
  }

  /// For a flag that protects the result of an operation. A later step cannot add that protection.
  static func requireInit(for flag: any AnyFlag, _ call: Invocation) throws(CommandFailure) {
    if call[initiate] { return }
    throw .local(
      "-\(flag.name) needs -init, because an operation keeps the settings of its start. Omit it, or use -cancel and "
        + "start again")
  }
}

extension APIClient {
  /// The fields of a response, whether they are in an envelope or not.
  func state(_ request: APIRequest) throws(APIError) -> JSONObject {
    let object = try object(request)
    if object["request_id"] != nil { return object["data"]?.objectValue ?? object }
    guard Self.stateFields.contains(where: { object[$0] != nil }) else { throw Self.foreignResponse(request) }
    return object
  }

  /// Each response without an envelope has one of these fields. The JSON of a proxy has none.
  private static let stateFields: [String] = ["sealed", "initialized", "root_token", "joined", "started", "complete"]
}
