internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Protobuf

/// What a plugin returns from `HandleRequest`: a response, an error, both or neither.
struct BackendResult {
  let response: ProtobufMessage?
  /// Nil for none, which differs from an empty object.
  let data: JSONObject?
  let error: BackendError?

  init(_ bytes: [UInt8]) throws {
    let reply = try ProtobufMessage(bytes)
    response = try reply.message(1)
    data = try response?.object(3)
    error = try reply.message(2).map(BackendError.init)
  }

  /// What the client gets unless the request has succeeded.
  var failure: EngineError? {
    // Data with further keys is an ordinary response that happens to have a field of this name.
    guard let data, let text = data["error"], !text.isNull, data.count == (data["data"] == nil ? 1 : 2) else {
      return error.map { .list(status: $0.status ?? (response == nil ? 500 : 400), [$0.text]) }
    }
    return EngineError(
      status: error?.status ?? 400, messages: [PluginFailure.shortened(text.stringValue ?? JSONText(text).string)],
      data: data["data"].map { JSONText($0) })
  }

  /// The response of a request that has succeeded.
  func checked() throws(EngineError) -> ProtobufMessage? {
    if let failure { throw failure }
    return response
  }
}

/// The SDK's message `ProtoError`.
struct BackendError {
  enum Kind: Int64 {
    case other = 0
    case user = 1
    case coded = 3
    case badRequest, unsupportedOperation, unsupportedPath, invalidRequest, permissionDenied
  }

  let kind: Kind
  let text: String
  private let code: Int64

  init(_ message: ProtobufMessage) {
    kind = Kind(rawValue: message.int(1)) ?? .other
    text = PluginFailure.shortened(message.text(2))
    code = message.int(3)
  }

  /// Nil if the kind of error has no status of its own.
  var status: Int? {
    switch kind {
    case .other, .user: nil
    case .coded: (400...599).contains(code) ? Int(code) : 500
    case .badRequest, .invalidRequest: 400
    case .unsupportedOperation: 405
    case .unsupportedPath: 404
    case .permissionDenied: 403
    }
  }
}

/// Values that the SDK's messages have in forms of their own.
extension ProtobufMessage {
  /// Only the number of values is limited beyond the message's size, because parsed ones take much more memory.
  private static let jsonLimits: JSONLimits = .init(
    depth: JSONLimits.default.depth, stringBytes: .max, objectEntries: .max, arrayElements: .max, tokens: 2_000_000)

  /// A JSON object in a text; nil for null.
  func object(_ number: Int) throws -> JSONObject? {
    guard let text = bytes(number), !text.isEmpty else { return nil }
    let value = try JSONParser.parse(Array(text), limits: Self.jsonLimits)
    guard value.isNull || value.objectValue != nil else { throw EngineError.malformedResponse }
    return value.objectValue
  }

  /// A duration in nanoseconds. Negative ones mean zero, and none is so long that a time could overflow.
  func duration(_ number: Int) -> TimeSpan {
    min(max(TimeSpan(nanoseconds: int(number)), .zero), .hours(100 * 365 * 24))
  }
}

extension EngineError {
  static let malformedResponse: EngineError = .misbehaviour("it cannot be read")

  /// For a response that the server does not pass on.
  static func misbehaviour(_ reason: String) -> EngineError {
    EngineError(status: 500, messages: ["the plugin's response is refused: \(reason)"])
  }
}
