internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenIssuers

/// What a token of Azure says about its identity. Create this only after the signature has been verified.
struct ManagedIdentity: Sendable, Equatable {
  /// The ID of the service principal.
  let objectID: String
  let subject: String
  let groups: [String]
  /// The machine that got the token. Nil for applications.
  let resource: AzureResource?

  init(_ claims: JSONObject, _ registered: RegisteredClaims) throws(EngineError) {
    guard let objectID = claims["oid"]?.stringValue, !objectID.isEmpty, let subject = registered.subject,
      !subject.isEmpty
    else { throw .invalid("the token names no service principal") }
    self.objectID = objectID
    self.subject = subject
    groups = claims["groups"]?.arrayValue?.compactMap(\.stringValue) ?? []
    // With an identity of its own, the machine is `xms_mirid`. With an identity that several machines share, it is
    // `xms_az_rid`, and `xms_mirid` is that identity.
    let names = [claims["xms_az_rid"], claims["xms_mirid"]].compactMap { $0?.stringValue }
    resource = names.compactMap(AzureResource.init).first { $0.provider != "microsoft.managedidentity" }
  }
}

/// The ID of a resource: `/subscriptions/ID/resourcegroups/NAME/providers/PROVIDER/TYPE/NAME`.
struct AzureResource: Sendable, Equatable {
  let subscription: String
  /// This and the following are in lower case, because Azure ignores the case.
  let group: String
  let provider: String
  let type: String
  let name: String

  init?(_ id: String) {
    let parts = id.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self).lowercased() }
    guard parts.count >= 9, parts[0].isEmpty, parts[1] == "subscriptions", parts[3] == "resourcegroups",
      parts[5] == "providers", !parts.dropFirst().contains("")
    else { return nil }
    subscription = parts[2]
    group = parts[4]
    provider = parts[6]
    type = parts[7]
    name = parts[8]
  }

  var scaleSet: String? { provider == "microsoft.compute" && type == "virtualmachinescalesets" ? name : nil }
}
