internal import Client
internal import CommandFramework
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import SecretMemory

/// Exchanges the rights that a person has in a cluster for a token of the server.
struct AdministratorLogin {
  private static let selfReview = ResourceType(
    group: "authentication.k8s.io", version: "v1", kind: "SelfSubjectReview", plural: "selfsubjectreviews",
    isNamespaced: false)
  /// The shortest that Kubernetes allows.
  private static let accountTokenLifetime = TimeSpan.seconds(600)

  /// As the API server knows the person.
  let username: String
  private let target: LoginTarget
  private let accountToken: SecretBytes

  init(_ target: LoginTarget, in cluster: any KubernetesAPI) throws(CommandFailure) {
    self.target = target
    let review = KubernetesObject(["apiVersion": .string(Self.selfReview.apiVersion), "kind": "SelfSubjectReview"])
    do {
      username = try cluster.create(Self.selfReview, review).status["userInfo"]?["username"]?.stringValue ?? ""
    } catch {
      throw .remote("Error asking the cluster who you are, which needs Kubernetes 1.28 or later: \(error)")
    }
    do {
      accountToken = try cluster.token(
        target.account, audiences: [target.audience], lifetime: Self.accountTokenLifetime
      ).token
    } catch {
      throw .remote("Only those who may create tokens of the ServiceAccount \(target.account) can log in: \(error)")
    }
  }

  func perform(with client: APIClient) throws(APIError) -> Secret.Auth {
    let jwt = accountToken.withBytes { String(decoding: $0, as: UTF8.self) }
    let fields: JSONObject = ["role": .string(target.role), "jwt": .string(jwt), "username": .string(username)]
    guard let auth = try client.put("auth/\(target.mount)/login", fields)?.auth, !auth.clientToken.isEmpty else {
      throw .malformed("the response contains no token")
    }
    guard auth.entityID.isEmpty, auth.metadata?["username"]?.stringValue == username else {
      var holder = client
      holder.configuration.token = auth.clientToken
      _ = try? holder.put("auth/token/revoke-self", nil)
      throw .malformed("the role \(target.role) needs shared_account = true, or its tokens would not name the person")
    }
    return auth
  }

  /// Whether a later attempt can succeed, because the server is still starting.
  static func isTemporary(_ error: APIError) -> Bool {
    switch error {
    // Until the server has applied its first configuration, it lacks the auth method or the role.
    case .refused: true
    case .unreachable(_, _, let cause): cause.kind != .invalidRequest
    case .malformed, .shown, .needsApproval: false
    }
  }
}
