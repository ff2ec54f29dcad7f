import JSONText
import Primitives
import Testing

@testable import Injector

@Suite struct OpenBaoAnnotationTests {
  private func injected(_ annotations: JSONObject) throws -> JSONValue {
    var pod = try #require(try value(plainPod).objectValue)
    pod["metadata"] = ["name": "web", "annotations": .object(annotations)]
    let result = Injector(defaultSettings).reviewPod(try review(.object(pod)), supportsNativeSidecars: false)
    return try outcome(of: result, for: .object(pod)).get()
  }

  @Test func bothPrefixesGiveTheSamePodAndVaultsWins() throws {
    let pod = try injected([
      "openbao.org/agent-inject": "true", "openbao.org/role": "loses", "vault.hashicorp.com/role": "web",
      "openbao.org/agent-inject-secret-a": "secret/a",
    ])
    let expected = try InjectedPod(["agent-inject": "true", "role": "web", "agent-inject-secret-a": "secret/a"])
    #expect(pod["spec"] == expected.json["spec"])
    #expect(pod["metadata"]?["annotations"]?["openbao.org/agent-inject-status"] == "injected")
  }

  @Test func aPodWithOpenBaosAgentGetsNoSecondOne() throws {
    let pod = try injected([
      "openbao.org/agent-inject": "true", "openbao.org/role": "web", "openbao.org/agent-inject-status": "injected",
    ])
    #expect(try pod["spec"] == value(plainPod)["spec"])
  }
}
