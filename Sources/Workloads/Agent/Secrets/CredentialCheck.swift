internal import Client
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import WorkloadAccess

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
      do throws(APIError) { isFound = try !hasEnded(IssuedCredential(lease: lease)) } catch let other {
        if !other.isRefusal { return .failed(error, hasEnded: false) }
      }
      return .failed(error, hasEnded: RenewalRetry.hasEnded(refusal: error.status, isFound: isFound))
    }
  }

  /// Whether the server has revoked a credential, or deleted the authority of a certificate.
  func hasEnded(_ credential: IssuedCredential) throws(APIError) -> Bool {
    let questions = IssuedCredential.Questions<APIError>(
      read: { path throws(APIError) in try (path.hasSuffix("/") ? client.list(path) : client.read(path))?.data },
      lookUp: { lease throws(APIError) in try client.put("sys/leases/lookup", ["lease_id": .string(lease)])?.data ?? [:]
      },
      isInvalidRequest: { $0.isFromServer && $0.status == 400 })
    let state = try credential.state(asking: questions, now: nil) { () throws(APIError) in nil }
    return if case .valid = state { false } else { true }
  }

  /// Only Coffer lets every token end its own leases.
  func revoke(lease: String) throws(APIError) {
    let body: JSONObject = ["lease_id": .string(lease)]
    do throws(APIError) { _ = try client.put("sys/leases/revoke-self", body) } catch {
      guard error.isRefusal else { throw error }
      _ = try client.put("sys/leases/revoke", body)
    }
  }
}
