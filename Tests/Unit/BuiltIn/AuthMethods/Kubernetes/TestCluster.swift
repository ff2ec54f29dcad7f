import Cryptography
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JOSE
import JSONText
import KubernetesClient
import Primitives

@testable import KubernetesMethod

typealias MountedKubernetes = MountedFixture<KubernetesMethod>

/// A cluster that signs tokens, and an API server that knows them.
final class TestCluster: Sendable {
  static let host = "https://10.0.0.1:6443"
  static let issuer = "https://kubernetes.default.svc"
  static let uid = "5f1f3a10-6c5e-4a53-9b3b-1f5b1a4b0001"
  static let reviews = "/apis/authentication.k8s.io/v1/tokenreviews"
  /// The time of `MountedFixture`.
  static let now: Int64 = 1_700_000_000

  let key: AsymmetricKey
  /// Responses by path. A TokenReview confirms every token of `billing/default` unless a response is set.
  let responses = Locked<StringMap<OutboundResponse>>([:])
  let failure = Locked<HTTPClientError?>(nil)

  init() throws { key = try .generate(.ecdsa(.p256)) }

  /// - Parameter changes: claims to replace; null removes one.
  func token(_ changes: JSONObject = [:], keyID: String = "k1", key: AsymmetricKey? = nil) throws -> String {
    var claims: JSONObject = [
      "iss": .string(Self.issuer), "aud": ["vault"], "exp": .int(Self.now + 600), "iat": .int(Self.now),
      "nbf": .int(Self.now), "sub": "system:serviceaccount:billing:default",
      "kubernetes.io": ["namespace": "billing", "serviceaccount": ["name": "default", "uid": .string(Self.uid)]],
    ]
    for change in changes.members { claims[change.name] = change.value.isNull ? .none : .some(change.value) }
    return try SignedToken.sign(
      claims, header: ["kid": .string(keyID)], algorithm: .es256, key: key ?? self.key)
  }

  static func claims(namespace: String, name: String, uid: String = uid) -> JSONObject {
    [
      "sub": .string("system:serviceaccount:\(namespace):\(name)"),
      "kubernetes.io": [
        "namespace": .string(namespace), "serviceaccount": ["name": .string(name), "uid": .string(uid)],
      ],
    ]
  }

  static func review(
    _ username: String = "system:serviceaccount:billing:default", uid: String = uid, isAuthenticated: Bool = true,
    audiences: [String] = ["vault"]
  ) -> OutboundResponse {
    let status: JSONObject = [
      "authenticated": .bool(isAuthenticated), "user": ["username": .string(username), "uid": .string(uid)],
      "audiences": .strings(audiences),
    ]
    let review: JSONObject = ["status": .object(status)]
    return .json(JSONText(review).string, status: 201)
  }

  func publish(keys: [(id: String, key: AsymmetricKey)]? = nil) throws {
    let published = try (keys ?? [("k1", key)]).map {
      JSONValue.object(try JSONWebKey.publicKey($0.key, id: $0.id, algorithm: .es256))
    }
    let set: JSONObject = ["keys": .array(published)]
    respond("/openid/v1/jwks", .json(JSONText(set).string))
    respond("/.well-known/openid-configuration", .json(#"{"issuer":"\#(Self.issuer)"}"#))
  }

  func respond(_ path: String, _ response: OutboundResponse) { responses.withLock { $0[path] = response } }

  var http: ScriptedHTTPClient {
    ScriptedHTTPClient { [self] (request) throws(HTTPClientError) in
      if let failure = failure.withLock({ $0 }) { throw failure }
      let path = String(request.url.dropFirst(Self.host.utf8.count))
      let mediaType = path == "/openid/v1/jwks" ? "application/jwk-set+json" : "application/json"
      if request.header("Accept") != mediaType { return .json("{}", status: 406) }
      if let response = responses.withLock({ $0[path] }) { return response }
      return path == Self.reviews ? Self.review() : .json(#"{"message":"not found"}"#, status: 404)
    }
  }
}

extension MountedKubernetes {
  /// A configured mount with the role `app`, which admits `billing/default` with the audience `vault`.
  convenience init(
    _ http: any HTTPClient, configuration: JSONObject = [:], role: JSONObject = [:],
    pod: PodFolder = PodFolder(path: "/nonexistent")
  ) throws {
    self.init("auth/kubernetes/", http: http) { KubernetesMethod(context: $0, pod: pod) }
    var fields: JSONObject = ["kubernetes_host": .string(TestCluster.host)]
    for field in configuration.members { fields[field.name] = field.value }
    _ = try call(.update, "config", fields)
    fields = [
      "bound_service_account_names": "default", "bound_service_account_namespaces": "billing", "audience": "vault",
      "token_policies": "billing",
    ]
    for field in role.members { fields[field.name] = field.value }
    _ = try call(.update, "role/app", fields)
  }

  func login(_ token: String, role: String = "app", from address: String = "127.0.0.1") throws -> TestResponse {
    try call(.update, "login", ["role": .string(role), "jwt": .string(token)], from: address)
  }
}

extension OutboundRequest {
  func header(_ name: String) -> String? { headers.first { $0.name == name }?.value }
  var json: JSONValue? { body.flatMap { try? JSONParser.parse($0) } }
}
