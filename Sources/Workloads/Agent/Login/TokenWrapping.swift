internal import Client
internal import JSONText
internal import Primitives
internal import SecretMemory

/// Wraps tokens in single-use tokens.
enum TokenWrapping {
  /// The response that wraps the token, in the form that other programs read from a sink.
  static func wrap(_ token: SecretBytes, ttl: TimeSpan, _ server: ServerAccess) throws(APIError) -> SecretBytes {
    let secret = try server.client(token: token, wrapTTL: ttl).put("sys/wrapping/wrap", ["token": .string(token.text)])
    guard let info = secret?.wrapInfo else { throw .malformed("the response is not wrapped") }
    return json(info)
  }

  static func json(_ info: Secret.WrapInfo) -> SecretBytes {
    let object: JSONObject = [
      "token": .string(info.token), "accessor": .string(info.accessor), "ttl": .int(info.ttl),
      "creation_time": .string(info.creationTime), "creation_path": .string(info.creationPath),
      "wrapped_accessor": .string(info.wrappedAccessor),
    ]
    return SecretBytes(copying: JSONText(object).bytes)
  }
}
