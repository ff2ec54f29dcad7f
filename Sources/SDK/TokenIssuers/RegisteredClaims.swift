package import EngineAPI
package import JSONText
internal import Primitives

/// The claims that every token check reads (RFC 7519, section 4.1).
package struct RegisteredClaims: Sendable, Equatable {
  package let issuer: String?
  package let subject: String?
  package let audiences: [String]
  package let times: TokenTimes

  package init(_ claims: JSONObject) throws(EngineError) {
    issuer = try Self.text("iss", in: claims)
    subject = try Self.text("sub", in: claims)
    switch claims["aud"] {
    case nil, .null?: audiences = []
    case .string(let audience)?: audiences = [audience]
    case let value?:
      let texts = value.arrayValue?.compactMap(\.stringValue)
      guard let texts, texts.count == value.arrayValue?.count else {
        throw .invalid("the claim \"aud\" is not a text or a list of texts")
      }
      audiences = texts
    }
    times = try TokenTimes(claims)
  }

  private static func text(_ name: String, in claims: JSONObject) throws(EngineError) -> String? {
    guard let value = claims[name], !value.isNull else { return nil }
    guard let text = value.stringValue else { throw .invalid("the claim \"\(name)\" is not a text") }
    return text
  }
}
