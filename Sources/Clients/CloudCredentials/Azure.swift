package import HTTPClientAPI
package import Primitives
package import SecretMemory

extension AccessTokens {
  /// An application in Microsoft Entra ID.
  package struct AzureApplication: Sendable {
    package enum Proof: Sendable {
      case secret(SecretBytes)
      /// Reads the token of the pod's service account, which changes from time to time.
      case federatedToken(@Sendable () -> String?)
    }

    package var tenantID: String
    package var clientID: String
    package var proof: Proof

    package init(tenantID: String, clientID: String, proof: Proof) {
      self.tenantID = tenantID
      self.clientID = clientID
      self.proof = proof
    }
  }

  /// - Parameters:
  ///   - authority: the URL of Microsoft Entra ID.
  ///   - resource: the URL of the service that the token is for.
  package static func azure(
    _ application: AzureApplication, authority: String, resource: String, http: any HTTPClient, clock: WallClock
  ) -> AccessTokens {
    let url = "\(authority)/\(PercentEncoding.encode(application.tenantID))/oauth2/v2.0/token"
    return AccessTokens(issuer: "Azure", http: http, clock: clock) { _ throws(AccessTokenError) in
      var fields = [
        ("grant_type", "client_credentials"), ("client_id", application.clientID), ("scope", resource + "/.default"),
      ]
      switch application.proof {
      case .secret(let secret):
        fields.append(("client_secret", secret.withBytes { String(decoding: $0, as: UTF8.self) }))
      case .federatedToken(let read):
        guard let token = read() else { throw AccessTokenError("cannot read the token of the pod's service account") }
        fields.append(("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"))
        fields.append(("client_assertion", token.trimmingWhitespace()))
      }
      return form(url, fields)
    }
  }

  /// Uses the managed identity of the machine.
  /// - Parameters:
  ///   - metadata: the base URL of the machine's metadata service.
  ///   - clientID: chooses one of several identities; empty for the only one.
  package static func azure(
    metadata: String, clientID: String, resource: String, http: any HTTPClient, clock: WallClock
  ) -> AccessTokens {
    AccessTokens(issuer: "Azure", http: http, clock: clock) { _ throws(AccessTokenError) in
      var url = "\(metadata)/metadata/identity/oauth2/token?api-version=2018-02-01"
      url += "&resource=" + PercentEncoding.encode(resource)
      if !clientID.isEmpty { url += "&client_id=" + PercentEncoding.encode(clientID) }
      var request = OutboundRequest("GET", url, headers: [("Metadata", "true")])
      request.proxy = .none
      return request
    }
  }
}
