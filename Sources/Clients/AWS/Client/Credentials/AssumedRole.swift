internal import AWSSignature
internal import HTTPClientAPI
package import Primitives
internal import SecretMemory
internal import XMLText

/// A role that another identity may assume.
package struct AssumedRole: Sendable {
  private let arn: String
  private let session: String
  private let externalID: String
  /// How long the keys last. Empty for the default of AWS.
  var seconds = ""

  /// - Parameter externalID: what the role requires from others than its owner; empty for nothing.
  package init(arn: String, session: String, externalID: String = "") {
    self.arn = arn
    self.session = session
    self.externalID = externalID
  }

  /// - Parameter service: the Security Token Service, with the credentials of that identity.
  package func source(service: AWSService, clock: WallClock) -> any AWSCredentialSource {
    TemporaryCredentials(clock: clock) { () throws(AWSError) in try lease(from: service) }
  }

  func lease(from service: AWSService) throws(AWSError) -> TemporaryCredentials.Lease {
    let fields: [(String, String)] = [
      ("Action", "AssumeRole"), ("Version", "2011-06-15"), ("RoleArn", arn), ("RoleSessionName", session),
      ("ExternalId", externalID), ("DurationSeconds", seconds),
    ]
    let form = fields.filter { !$0.1.isEmpty }.map { "\($0.0)=\(PercentEncoding.encode($0.1))" }.joined(separator: "&")
    var request = OutboundRequest(
      "POST", service.endpoint + "/", headers: [("Content-Type", "application/x-www-form-urlencoded")],
      body: Array(form.utf8))
    request.limits = .credentials
    return try Self.lease(in: try service.send(request), of: arn)
  }

  /// The keys in a response of the Security Token Service.
  static func lease(in response: OutboundResponse, of role: String) throws(AWSError) -> TemporaryCredentials.Lease {
    let xml = XMLDocument(response.body)
    guard response.status == 200, let id = xml.text("AccessKeyId"), let secret = xml.text("SecretAccessKey"),
      let sessionToken = xml.text("SessionToken")
    else {
      let code = xml.text("Code") ?? "status \(response.status)"
      throw AWSError(
        response.status >= 500 ? .unavailable : .refused, code: code,
        "the role \(role) was refused: \(code) \(xml.text("Message") ?? "")")
    }
    return TemporaryCredentials.Lease(
      keys: AWSKeys(accessKeyID: id, secretKey: SecretBytes(copying: secret.utf8), sessionToken: sessionToken),
      expires: xml.text("Expiration").flatMap { Timestamp(rfc3339: $0) })
  }
}
