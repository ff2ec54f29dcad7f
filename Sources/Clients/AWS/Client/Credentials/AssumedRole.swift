internal import AWSSignature
internal import HTTPClientAPI
package import Primitives
internal import SecretMemory
internal import XMLText

/// The keys of a role, which another identity may assume.
package enum AssumedRole {
  /// - Parameters:
  ///   - externalID: what the role requires from others than its owner; empty for nothing.
  ///   - service: the Security Token Service, with the credentials of that identity.
  package static func source(
    _ role: String, externalID: String, session: String, service: AWSService, clock: WallClock
  ) -> any AWSCredentialSource {
    TemporaryCredentials(clock: clock) { () throws(AWSError) in
      var fields = [
        ("Action", "AssumeRole"), ("Version", "2011-06-15"), ("RoleArn", role), ("RoleSessionName", session),
      ]
      if !externalID.isEmpty { fields.append(("ExternalId", externalID)) }
      let form = fields.map { "\($0.0)=\(PercentEncoding.encode($0.1))" }.joined(separator: "&")
      var request = OutboundRequest(
        "POST", service.endpoint + "/", headers: [("Content-Type", "application/x-www-form-urlencoded")],
        body: Array(form.utf8))
      request.limits = .credentials
      return try lease(in: try service.send(request), of: role)
    }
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
