internal import EngineAPI
import JSONText
internal import Primitives

/// Reads the fields of a request from its body, depending on the content type, or from the query.
enum RequestFields {
  /// - Throws: an `EngineError` with status 400, or 413 if a limit is exceeded.
  static func read(_ request: InboundRequest) throws(EngineError) -> JSONObject {
    guard request.operation.isWrite || request.operation == .patch else { return request.query }
    let body = request.body.withoutByteOrderMark
    guard let first = body.first(where: { !Self.isBlank($0) }) else { return [:] }
    if request.contentType == "application/x-www-form-urlencoded" && !isJSON(body, first) {
      return try form(Array(body))
    }
    let value: JSONValue
    do { value = try JSONParser.parse(request.body, limits: request.limits) } catch {
      if let text = limitText(error.code) { throw EngineError(status: 413, messages: [text]) }
      throw .invalid("error parsing JSON: failed to parse JSON input: \(error.description)")
    }
    switch value {
    case .object(let object): return object
    case .null: return [:]
    default:
      throw .invalid("error parsing JSON: failed to parse JSON input: the body must be a JSON object")
    }
  }

  /// Some clients send JSON with the content type of a form, for example `curl` by default. No form has a NUL.
  private static func isJSON(_ body: ArraySlice<UInt8>, _ first: UInt8) -> Bool {
    first == UInt8(ascii: "{") || first == UInt8(ascii: "[") || body.contains(0)
  }

  private static func limitText(_ code: JSONError.Code) -> String? {
    switch code {
    case .tooDeep: "JSON input exceeds allowed nesting depth"
    case .stringTooLong: "JSON string value exceeds allowed length"
    case .tooManyEntries: "JSON object exceeds allowed entry count"
    case .tooManyElements: "JSON array exceeds allowed element count"
    case .tooManyTokens: "JSON payload exceeds allowed token count"
    default: nil
    }
  }

  /// Repeated names count, too, because each one is searched among the others.
  private static let maxPairs = 1000

  /// Parses `a=1&b=2`. Repeated names are joined with a comma.
  private static func form(_ body: [UInt8]) throws(EngineError) -> JSONObject {
    var values: [(name: String, value: String)] = []
    let pairs = body.split(separator: UInt8(ascii: "&"), maxSplits: maxPairs)
    guard pairs.count <= maxPairs else { throw .invalid("too many form fields") }
    for pair in pairs {
      let parts = pair.split(separator: UInt8(ascii: "="), maxSplits: 1, omittingEmptySubsequences: false)
      guard let rawName = parts.first, let name = PercentEncoding.decode(rawName, plusIsSpace: true),
        let value = PercentEncoding.decode(parts.count > 1 ? parts[1] : [], plusIsSpace: true)
      else { throw .invalid("error parsing form data") }
      if let at = values.firstIndex(where: { $0.name == name }) {
        values[at].value += "," + value
      } else {
        values.append((name, value))
      }
    }
    return JSONObject(members: values.map { JSONObject.Member(name: $0.name, value: .string($0.value)) })
  }

  private static func isBlank(_ c: UInt8) -> Bool { c == 0x20 || (c >= 9 && c <= 13) }
}
