import JSONText
import Primitives
import Testing

@testable import Injector

@Suite struct WorkloadTests {
  private func warnings(
    _ annotations: KeyValuePairs<String, String>, account: String = "shop", cronJob: Bool = false
  ) throws -> [String] {
    let pod = try annotated(#"{"spec": {"serviceAccountName": "\#(account)", "containers": []}}"#, annotations)
    var workload: JSONValue = ["spec": ["template": .object(pod)]]
    if cronJob { workload = ["spec": ["jobTemplate": workload]] }
    let response = try Injector(defaultSettings).reviewWorkload(try review(workload)).response.parsed()["response"]
    #expect(response?["allowed"] == true)
    return response?["warnings"]?.arrayValue?.compactMap(\.stringValue) ?? []
  }

  @Test func warnsAboutTheDefaultAccount() throws {
    for cronJob in [false, true] {
      for account in ["", "default"] {
        let found = try warnings(["agent-inject": "true", "role": "a"], account: account, cronJob: cronJob)
        #expect(found.count == 1 && found[0].contains("ServiceAccount \"default\""))
      }
      #expect(try warnings(["agent-inject": "true", "role": "a"], cronJob: cronJob) == [])
    }
    #expect(try warnings([:], account: "default") == [])
    #expect(try warnings(["agent-inject": "true", "auth-type": "cert"], account: "default") == [])
    let cloud = try warnings(["agent-inject": "true", "role": "a", "auth-type": "aws"])
    #expect(cloud.first?.contains("has no login with") == true)
  }

  @Test func warnsAboutPodsThatWillBeRefused() throws {
    #expect(try warnings(["agent-inject": "true"]) == ["The pods will be refused: no Vault role found"])
    #expect(try warnings(["agent-inject": "maybe"]).first?.contains("maybe") == true)
  }

  @Test(arguments: [
    ["agent-revoke-on-shutdown", "true", "agent-pre-populate-only", "true"],
    ["agent-run-as-user", "2000", "agent-set-security-context", "false"],
  ])
  func warnsOfLimitsForPartsThatAreOff(_ pairs: [String]) throws {
    let found = try warnings(["agent-inject": "true", "role": "a", pairs[0]: pairs[1], pairs[2]: pairs[3]])
    #expect(found.first?.contains("\(pairs[0]) would have no effect") == true)
  }

  @Test func warnsAboutMetadataInFiles() throws {
    let wrapped = try warnings(["agent-inject": "true", "role": "a", "agent-inject-secret-db": "secret/data/db"])
    #expect(wrapped.count == 1 && wrapped[0].contains("/vault/secrets/db"))
    #expect(
      try warnings([
        "agent-inject": "true", "role": "a", "agent-inject-secret-db": "secret/data/db",
        "agent-inject-default-template": "env",
      ]) == [])
    #expect(
      try warnings([
        "agent-inject": "true", "role": "a", "agent-inject-secret-db": "secret/data/db",
        "agent-inject-template-db": "text", "agent-inject-secret-creds": "database/creds/shop",
      ]) == [])
  }

  @Test func warnsAboutAnnotationsAtTheWrongPlace() throws {
    let workload = try annotated(#"{"spec": {"template": {"spec": {"containers": []}}}}"#, ["agent-inject": "true"])
    let result = Injector(defaultSettings).reviewWorkload(try review(.object(workload)))
    let warnings = try result.response.parsed()["response"]?["warnings"]?.arrayValue
    #expect(warnings?.count == 1 && warnings?.first?.stringValue?.contains("spec.template.metadata") == true)
  }
}

@Suite struct SettingTests {
  private func settings(_ values: KeyValuePairs<String, String>) throws(InjectionError) -> InjectorSettings {
    try InjectorSettings(image: "i") { name in values.first { $0.key == name.variable }?.value }
  }

  @Test func readsTheVariablesOfTheOriginal() throws {
    let settings = try settings([
      "AGENT_INJECT_VAULT_ADDR": "https://a", "AGENT_INJECT_MEM_LIMIT": "1Gi", "AGENT_INJECT_RUN_AS_USER": "5",
      "AGENT_INJECT_VAULT_CACERT_BYTES": "UEVN\n", "AGENT_INJECT_REVOKE_ON_SHUTDOWN": "true",
      "AGENT_INJECT_TEMPLATE_LEASE_RENEWAL_THRESHOLD": "0.5",
    ])
    #expect(settings.address == "https://a" && settings.memory.limit == "1Gi" && settings.runAsUser == 5)
    #expect(settings.authorityCertificate == "PEM" && settings.revokesOnShutdown)
    #expect(settings.leaseRenewalThreshold == "0.5")
  }

  @Test func refusesInvalidValues() throws {
    #expect(throws: InjectionError.self) { try settings([:]) }
    for (name, value) in [
      ("RUN_AS_SAME_USER", "maybe"), ("DEFAULT_TEMPLATE", "yaml"), ("CPU_LIMIT", "1.2.3"), ("AUTH_MAX_BACKOFF", "1"),
      ("VAULT_CACERT_BYTES", "?"),
    ] {
      #expect(throws: InjectionError.self) {
        try settings(["AGENT_INJECT_VAULT_ADDR": "https://a", "AGENT_INJECT_" + name: value])
      }
    }
  }
}
