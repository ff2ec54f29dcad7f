import JSONText
import Primitives
import Testing

@testable import Injector

/// Whatever a review contains, the webhook responds, and its patches apply.
@Suite struct ReviewFuzzTests {
  private static let names = [
    "agent-inject", "role", "agent-inject-secret-a", "agent-inject-template-", "agent-inject-template-file-b",
    "agent-inject-file-a", "secret-volume-path", "secret-volume-path-a", "agent-json-patch", "agent-init-json-patch",
    "agent-pre-populate", "agent-init-first", "agent-cache-enable", "agent-native-sidecar", "auth-type", "auth-config-",
    "agent-service-account-token-volume-name", "agent-copy-volume-mounts", "agent-telemetry-x", "agent-limits-cpu",
    "template-lease-renewal-threshold", "agent-revoke-grace", "agent-run-as-user", "agent-configmap",
  ]
  private static let texts = [
    "true", "false", "", " ", "/", "../..", "-1", "9223372036854775808", "1e400", "nan", "[]",
    "[{\"op\":\"remove\",\"path\":\"/env/0\"}]",
    "[{\"op\":\"copy\",\"from\":\"\",\"path\":\"/x\"}]", "a\u{0}b", "e\u{301}", "\r\n", "account", "app", "aws",
    "kubernetes",
  ]

  @Test func respondsToAnyAnnotations() throws {
    let random = RandomSource.seeded(11)
    let injector = Injector(defaultSettings)
    for _ in 0..<400 {
      var annotations: JSONObject = ["vault.hashicorp.com/agent-inject": "true", "vault.hashicorp.com/role": "a"]
      for _ in 0..<random.below(5) {
        let name = Self.names[Int(random.below(UInt64(Self.names.count)))]
        annotations["vault.hashicorp.com/" + name] = .string(Self.texts[Int(random.below(UInt64(Self.texts.count)))])
      }
      var pod = try #require(try value(plainPod).objectValue)
      pod["metadata"] = ["annotations": .object(annotations)]
      let result = injector.reviewPod(try review(.object(pod)), supportsNativeSidecars: random.below(2) == 0)
      _ = try outcome(of: result, for: .object(pod))
      _ = injector.reviewWorkload(try review(["spec": ["template": .object(pod)]]))
    }
  }

  @Test func respondsToDamagedObjects() throws {
    let random = RandomSource.seeded(12)
    let injector = Injector(defaultSettings)
    let pod = JSONValue.object(try annotated(plainPod, ["agent-inject": "true", "role": "a"]))
    for _ in 0..<400 {
      let damaged = Self.damaged(pod, random)
      let result = injector.reviewPod(try review(damaged), supportsNativeSidecars: false)
      _ = try outcome(of: result, for: damaged)
      _ = injector.reviewWorkload(try review(damaged))
    }
  }

  @Test func refusesWhatIsNoReview() throws {
    let body = Array(#"{"request": {"uid": "u", "namespace": "a", "object": {"spec": {"containers": [{}]}}}}"#.utf8)
    _ = try AdmissionReview(body)
    for count in 0..<body.count {
      #expect(throws: AdmissionReview.Malformed.self) { try AdmissionReview(Array(body.prefix(count))) }
    }
    for text in ["{}", "[]", "null", #"{"request": 1}"#, String(repeating: "[", count: 100_000)] {
      #expect(throws: AdmissionReview.Malformed.self) { try AdmissionReview(Array(text.utf8)) }
    }
  }

  /// Replaces some values by values of other types.
  private static func damaged(_ value: JSONValue, _ random: RandomSource) -> JSONValue {
    if random.below(25) == 0 {
      let others: [JSONValue] = [.null, 1, "x", [], [[:]], [:], ["name": 1], true]
      return others[Int(random.below(UInt64(others.count)))]
    }
    switch value {
    case .array(let values): return .array(values.map { damaged($0, random) })
    case .object(let object): return .object(JSONObject(object.members.map { ($0.name, damaged($0.value, random)) }))
    default: return value
    }
  }
}
