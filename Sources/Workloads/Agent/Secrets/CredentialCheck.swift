internal import Client
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import WorkloadAccess

/// A secret that a request has made, and that the server can revoke.
package struct IssuedCredential: Sendable, Equatable {
  var lease: String?
  /// Where the server says whether the certificate is revoked.
  var certificatePath: String?
  var certificate: IssuedLeaf?
}

/// Asks the server whether credentials still work, and renews their leases. Agent, proxy and `exec` share it.
struct CredentialCheck {
  enum Renewal: Sendable {
    case renewed(ttl: TimeSpan, isRenewable: Bool)
    /// The lease can still be valid. See `RenewalRetry`.
    case failed(APIError, hasEnded: Bool)
  }

  private let client: APIClient

  init(_ server: ServerAccess, token: SecretBytes?) { client = server.client(token: token) }

  func renew(lease: String) -> Renewal {
    do throws(APIError) {
      guard let secret = try client.put("sys/leases/renew", ["lease_id": .string(lease)]), !secret.leaseID.isEmpty
      else { throw .malformed("the response contains no lease") }
      return .renewed(ttl: .seconds(secret.leaseDuration), isRenewable: secret.renewable)
    } catch {
      guard error.isRefusal else { return .failed(error, hasEnded: false) }
      var isFound: Bool?
      do throws(APIError) { isFound = try exists(lease) } catch let other {
        if !other.isRefusal { return .failed(error, hasEnded: false) }
      }
      return .failed(error, hasEnded: RenewalRetry.hasEnded(refusal: error.status, isFound: isFound))
    }
  }

  /// Whether the server has revoked a credential, or deleted the authority of a certificate.
  func hasEnded(_ credential: IssuedCredential) throws(APIError) -> Bool {
    if let path = credential.certificatePath {
      if let record = try publicData(at: path) {
        if record["revocation_time"]?.int64Value ?? 0 > 0 { return true }
      } else if try credential.certificate?.hasIssuer(recordedAt: path, read: publicData) == false {
        return true
      }
    }
    guard let lease = credential.lease else { return false }
    return try !exists(lease)
  }

  /// Only Coffer lets every token end its own leases.
  func revoke(lease: String) throws(APIError) {
    let body: JSONObject = ["lease_id": .string(lease)]
    do throws(APIError) { _ = try client.put("sys/leases/revoke-self", body) } catch {
      guard error.isRefusal else { throw error }
      _ = try client.put("sys/leases/revoke", body)
    }
  }

  private func exists(_ lease: String) throws(APIError) -> Bool {
    do throws(APIError) { _ = try client.put("sys/leases/lookup", ["lease_id": .string(lease)]) } catch {
      guard error.isFromServer, error.status == 400 else { throw error }
      return false
    }
    return true
  }

  private func publicData(at path: String) throws(APIError) -> JSONObject? {
    do throws(APIError) { return try (path.hasSuffix("/") ? client.list(path) : client.read(path))?.data } catch {
      // An engine without a default issuer calls the request for it invalid.
      guard error.isFromServer, error.status == 400 else { throw error }
      return nil
    }
  }
}
