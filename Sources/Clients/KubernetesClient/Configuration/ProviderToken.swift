internal import Primitives
internal import SecretMemory

/// The ID token that kubectl keeps in a kubeconfig for `auth-provider: oidc`.
///
/// Only kubectl refreshes it. Many providers accept a refresh token once, so using it here would end kubectl's login.
final class ProviderToken: ClusterCredential {
  private let token: Locked<SecretBytes?>

  init(_ token: SecretBytes?) { self.token = Locked(token) }

  func current() throws(KubernetesError) -> PresentedCredential {
    guard let token = token.withLock({ $0 }) else {
      throw KubernetesError(
        status: 401,
        "the kubeconfig has no id-token that the API server accepts: run \"kubectl version\", which refreshes it, and "
          + "try again")
    }
    return PresentedCredential(token: token)
  }

  func wasRefused(_ credential: PresentedCredential) -> Bool {
    token.withLock { $0 = nil }
    return true
  }
}
