import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing

@testable import ExternalSecrets

/// A generated password that exists only in its Secret, and the bookkeeping that decides whether it is replaced.
@Suite struct ChangeTokenTests {
  private static let name = ObjectName(namespace: SimulatedShop.namespace, name: "web")

  private let shop: SimulatedShop
  private let password: String

  init() throws {
    shop = try SimulatedShop()
    try shop.create(.passwordGenerator, "a", "{}")
    try shop.create(
      .externalSecret, "web",
      #"{"refreshPolicy": "OnChange", "dataFrom": [{"sourceRef": {"generatorRef": {"kind": "Password", "name": "a"}}}]}"#
    )
    shop.simulation.run(.seconds(2))
    password = try #require(shop.data("web")?["password"])
  }

  private var object: KubernetesObject { shop.object(.externalSecret, "web")! }
  private var token: String? { object.status["syncedResourceVersion"]?.stringValue }
  private var isKept: Bool { shop.data("web")?["password"] == password }

  private func change(_ patch: JSONObject, subresource: String = "", whileAway: Bool = false) throws {
    try shop.cluster.patch(.externalSecret, Self.name, patch, subresource: subresource)
    if whileAway { shop.simulation.changeLeader() }
    shop.simulation.run(.seconds(2))
  }

  private func leave(token: String) throws {
    try change(["status": ["syncedResourceVersion": .string(token)]], subresource: "status", whileAway: true)
  }

  /// The hashes are those of `{annotations:map[] labels:map[]}`.
  @Test func tokensAreThoseOfTheOriginal() throws {
    #expect(token == "1-f47fe3c0b255b6dd8047cdffa772587bb829efe7a1cb70febeda2eb2")
    try leave(token: "1-2f2c636d06132f67992c15a1daeb0a5f")
    #expect(isKept && token == "1-2f2c636d06132f67992c15a1daeb0a5f")
  }

  @Test func anUnknownTokenOfTheSameGenerationIsNoEdit() throws {
    try leave(token: "1-0123")
    #expect(isKept)
    try leave(token: "0-0123")
    #expect(!isKept)
  }

  @Test(arguments: [true, false]) func aReleaseChangesOnlyTheToken(whileAway: Bool) throws {
    let before = token
    let annotations: JSONValue = ["kubectl.kubernetes.io/last-applied-configuration": "{}"]
    try change(["metadata": ["labels": ["helm.sh/chart": "2"], "annotations": annotations]], whileAway: whileAway)
    #expect(isKept && token != before && token == ChangeToken.token(of: object))
  }

  @Test(arguments: [true, false]) func anAnnotationOfAPersonIsAnEdit(whileAway: Bool) throws {
    let manager: JSONValue = [
      "manager": "kubectl-annotate", "time": .string(shop.simulation.now.rfc3339),
      "fieldsV1": ["f:metadata": ["f:annotations": ["f:force-sync": [:]]]],
    ]
    try change(["metadata": ["annotations": ["force-sync": "1"], "managedFields": [manager]]], whileAway: whileAway)
    #expect(!isKept && token == ChangeToken.token(of: object))
  }

  @Test func theTokenOfAnEarlierReleaseStays() throws {
    let earlier = ChangeToken.tokenOfEdits(object)
    try leave(token: earlier)
    try change(["metadata": ["labels": ["helm.sh/chart": "2"]]])
    #expect(isKept && token == earlier)
  }
}
