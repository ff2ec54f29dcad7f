internal import Cryptography
package import HTTPClientAPI
internal import JOSE
internal import JSONText
package import Primitives
package import SecretMemory

extension AccessTokens {
  /// An application in Microsoft Entra ID.
  package struct AzureApplication: Sendable {
    package enum Credential: Sendable {
      case secret(SecretBytes)
      /// Reads the token of the pod's service account, which changes from time to time.
      case federatedToken(@Sendable () -> String?)
      /// Reads a PEM file with the application's certificate and its RSA key.
      case certificate(@Sendable () -> String?, RandomSource)
    }

    package var tenantID: String
    package var clientID: String
    package var credential: Credential

    package init(tenantID: String, clientID: String, credential: Credential) {
      self.tenantID = tenantID
      self.clientID = clientID
      self.credential = credential
    }
  }

  /// - Parameters:
  ///   - authority: the URL of Microsoft Entra ID.
  ///   - resource: the URL of the service that the token is for.
  package static func azure(
    _ application: AzureApplication, authority: String, resource: String, http: any HTTPClient, clock: WallClock
  ) -> AccessTokens {
    let url = "\(authority)/\(PercentEncoding.encode(application.tenantID))/oauth2/v2.0/token"
    return AccessTokens(issuer: "Azure", http: http, clock: clock) { now throws(AccessTokenError) in
      var fields = [
        ("grant_type", "client_credentials"), ("client_id", application.clientID), ("scope", resource + "/.default"),
      ]
      switch application.credential {
      case .secret(let secret):
        fields.append(("client_secret", secret.withBytes { String(decoding: $0, as: UTF8.self) }))
      case .federatedToken(let read):
        guard let token = read() else { throw AccessTokenError("cannot read the token of the pod's service account") }
        fields += [assertionType, ("client_assertion", token.trimmingWhitespace())]
      case .certificate(let read, let random):
        let claims: JSONObject = [
          "aud": .string(url), "iss": .string(application.clientID), "sub": .string(application.clientID),
          "jti": .string(random.uuid()), "nbf": .int(now.seconds), "exp": .int(now.seconds + 600),
        ]
        guard let assertion = read().flatMap({ assertion(claims, pem: $0) }) else {
          throw AccessTokenError(
            "AZURE_CLIENT_CERTIFICATE_PATH must name a PEM file with a certificate and its RSA key")
        }
        fields += [assertionType, ("client_assertion", assertion)]
      }
      return form(url, fields)
    }
  }

  private static let assertionType = ("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer")

  /// Azure finds the certificate by its SHA-1 digest.
  private static func assertion(_ claims: JSONObject, pem: String) -> String? {
    guard let blocks = PEM.all(in: pem), let certificate = blocks.first(where: { $0.label == "CERTIFICATE" }),
      let block = blocks.first(where: { $0.label.hasSuffix("PRIVATE KEY") }),
      let key = try? AsymmetricKey(pem: SecretBytes(copying: PEM.encode(block.label, block.bytes).utf8))
    else { return nil }
    let digest = Base64.encode(HashFunction.sha1.digest(of: certificate.bytes), alphabet: .url, padded: false)
    return try? SignedToken.sign(claims, header: ["typ": "JWT", "x5t": .string(digest)], algorithm: .rs256, key: key)
  }

  /// Uses the managed identity of an application in App Service or Container Apps.
  /// - Parameters:
  ///   - endpoint: the value of `IDENTITY_ENDPOINT`.
  ///   - header: the value of `IDENTITY_HEADER`.
  package static func azure(
    endpoint: String, header: SecretBytes, clientID: String, resource: String, http: any HTTPClient, clock: WallClock
  ) -> AccessTokens {
    AccessTokens(issuer: "Azure", http: http, clock: clock) { _ throws(AccessTokenError) in
      let credential = header.withBytes { String(decoding: $0, as: UTF8.self) }
      return identityRequest(
        endpoint + "?api-version=2019-08-01", ("X-IDENTITY-HEADER", credential), clientID, resource)
    }
  }

  private static func identityRequest(
    _ base: String, _ header: (String, String), _ clientID: String, _ resource: String
  ) -> OutboundRequest {
    var url = base + "&resource=" + PercentEncoding.encode(resource)
    if !clientID.isEmpty { url += "&client_id=" + PercentEncoding.encode(clientID) }
    var request = OutboundRequest("GET", url, headers: [header])
    request.proxy = .none
    return request
  }

  /// Uses the managed identity of the machine.
  /// - Parameters:
  ///   - metadata: the base URL of the machine's metadata service.
  ///   - clientID: chooses one of several identities; empty for the only one.
  package static func azure(
    metadata: String, clientID: String, resource: String, http: any HTTPClient, clock: WallClock
  ) -> AccessTokens {
    // The service responds with these statuses while it is updated.
    AccessTokens(issuer: "Azure", transient: [404, 410], http: http, clock: clock) { _ throws(AccessTokenError) in
      identityRequest(
        metadata + "/metadata/identity/oauth2/token?api-version=2018-02-01", ("Metadata", "true"), clientID, resource)
    }
  }
}
