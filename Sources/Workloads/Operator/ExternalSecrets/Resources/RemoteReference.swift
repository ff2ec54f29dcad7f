internal import JSONText
internal import Primitives

/// Which secret of the store, and what of it. `data[].remoteRef` and `dataFrom[].extract` have the same fields.
package struct RemoteReference: Sendable, Equatable {
  package let key: String
  /// A field, or a path into one.
  package let property: String?
  package let version: String?
  /// Reads the secret's metadata instead of its data.
  package let fetchesMetadata: Bool
  package let values: ValueRules

  init(_ fields: JSONObject) throws(SyncFailure) {
    guard let key = fields.text("key") else { throw SyncFailure("remoteRef and extract need a key") }
    self.key = key
    property = fields.text("property")
    version = fields.text("version")
    fetchesMetadata = fields.text("metadataPolicy") == "Fetch"
    values = try ValueRules(fields)
  }
}

/// How names and values change on their way into the Secret.
package struct ValueRules: Sendable, Equatable {
  package enum Conversion: String, Sendable, CaseIterable { case underscore = "Default", unicode = "Unicode" }
  package enum Decoding: String, Sendable, CaseIterable {
    case none = "None", base64 = "Base64", base64URL = "Base64URL", automatic = "Auto"
  }

  package let conversion: Conversion
  package let decoding: Decoding
  package let refusesNullBytes: Bool

  package init(conversion: Conversion = .underscore, decoding: Decoding = .none, refusesNullBytes: Bool = false) {
    self.conversion = conversion
    self.decoding = decoding
    self.refusesNullBytes = refusesNullBytes
  }

  init(_ fields: JSONObject) throws(SyncFailure) {
    self.init(
      conversion: try fields.choice("conversionStrategy", default: .underscore),
      decoding: try fields.choice("decodingStrategy", default: .none),
      refusesNullBytes: fields.text("nullBytePolicy") == "Fail")
  }
}
