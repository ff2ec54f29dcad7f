import JSONText
import Primitives
import Testing

@testable import Injector

@Suite struct InjectionTests {
  @Test func addsAnInitContainerAndASidecar() throws {
    let pod = try InjectedPod(["agent-inject": "true", "role": "shop", "agent-inject-secret-db": "secret/data/db"])
    #expect(pod.names("initContainers") == ["vault-agent-init"])
    #expect(pod.names("containers") == ["app", "vault-agent"])
    #expect(pod.names("volumes") == ["account", "vault-secrets", "home-init", "home-sidecar"])
    #expect(pod.mounts("app").last == "/vault/secrets")
    #expect(pod.json["metadata"]?["annotations"]?["vault.hashicorp.com/agent-inject-status"] == "injected")
    #expect(pod.json["metadata"]?["labels"] == ["app": "web"])
    #expect(try pod.configuration()["exit_after_auth"] == false)
    #expect(try pod.configuration("vault-agent-init")["exit_after_auth"] == true)
  }

  @Test func leavesOtherPodsAsTheyAre() throws {
    for annotations: KeyValuePairs in [
      [:], ["role": "shop"], ["agent-inject": "false"], ["agent-inject": ""],
      ["agent-inject": "true", "agent-inject-status": "injected"],
    ] {
      #expect(try InjectedPod(annotations).json == .object(try annotated(plainPod, annotations)))
    }
  }

  @Test func choosesTheContainersOfTheAgent() throws {
    for (annotations, initContainers, containers): (KeyValuePairs<String, String>, [String], [String]) in [
      (["agent-inject": "1", "role": "a", "agent-pre-populate": "false"], [], ["app", "vault-agent"]),
      (["agent-inject": "1", "role": "a", "agent-pre-populate-only": "true"], ["vault-agent-init"], ["app"]),
      (["agent-inject": "1", "role": "a", "agent-pre-populate": "0", "agent-pre-populate-only": "1"], [], ["app"]),
    ] {
      let pod = try InjectedPod(annotations)
      #expect(pod.names("initContainers") == initContainers)
      #expect(pod.names("containers") == containers)
    }
  }

  @Test func startsBeforeOtherInitContainersIfAsked() throws {
    let pod =
      #"{"spec": {"initContainers": [{"name": "a"}, {"name": "b"}], "containers": [{"name": "app", "volumeMounts": "#
      + #"[{"name": "t", "mountPath": "/serviceaccount"}]}]}}"#
    let last = try InjectedPod(["agent-inject": "true", "role": "a"], pod: pod)
    #expect(last.names("initContainers") == ["a", "b", "vault-agent-init"])
    let first = try InjectedPod(["agent-inject": "true", "role": "a", "agent-init-first": "true"], pod: pod)
    #expect(first.names("initContainers") == ["vault-agent-init", "a", "b"])
    #expect(first.mounts("b") == ["/vault/secrets"])
  }

  @Test func refusesWrongValuesByName() throws {
    for (name, value) in [
      ("agent-inject", "yes"), ("agent-init-first", "maybe"), ("agent-run-as-user", "shop"),
      ("agent-revoke-grace", "-1"),
      ("agent-limits-cpu", "much"), ("agent-requests-mem", "64MB"), ("auth-min-backoff", "2"),
      ("agent-inject-default-template", "yaml"), ("template-lease-renewal-threshold", "most"),
      ("error-on-missing-key-db", "maybe"),
    ] {
      var annotations = "{\"vault.hashicorp.com/agent-inject\": \"true\", \"vault.hashicorp.com/role\": \"shop\", "
      annotations += "\"vault.hashicorp.com/agent-inject-secret-db\": \"secret/db\", "
      if name == "agent-inject" { annotations = "{" }
      let text = plainPod.replacing(
        "\"labels\"", with: "\"annotations\": \(annotations)\"vault.hashicorp.com/\(name)\": \"\(value)\"}, \"labels\"")
      let object = try JSONParser.parse(text)
      let result = Injector(defaultSettings).reviewPod(try review(object), supportsNativeSidecars: false)
      guard case .refused(let message) = result.outcome else {
        Issue.record("\(name) is accepted")
        continue
      }
      #expect(message.contains("vault.hashicorp.com/\(name): \"\(value)\""))
    }
  }

  @Test func refusesPodsThatCannotLogIn() throws {
    #expect(try refusal(["agent-inject": "true"])?.hasSuffix("no Vault role found") == true)
    let withoutToken = #"{"spec": {"containers": [{"name": "app"}]}}"#
    #expect(
      try refusal(["agent-inject": "true", "role": "a"], pod: withoutToken)?
        .hasSuffix("failed to find service account volume mount") == true)
    // These need no token of the pod.
    #expect(
      try refusal(["agent-inject": "true", "auth-type": "approle", "auth-path": "auth/a"], pod: withoutToken) == nil)
  }

  @Test func addsATokenWithAnAudienceForTheAgentAlone() throws {
    let pod = try InjectedPod(["agent-inject": "true", "role": "a", "agent-service-account-token-audience": "vault"])
    let name: JSONValue = "vault-agent-account-token"
    let volume = pod.json["spec"]?["volumes"]?.arrayValue?.first { $0["name"] == name }
    #expect(volume?["projected"]?["sources"]?.arrayValue?.first?["serviceAccountToken"]?["audience"] == "vault")
    let containers = ["initContainers", "containers"].flatMap { pod.json["spec"]?[$0]?.arrayValue ?? [] }
    let mounting = containers.filter { ($0["volumeMounts"]?.arrayValue ?? []).contains { $0["name"] == name } }
    #expect(mounting.compactMap { $0["name"]?.stringValue } == ["vault-agent-init", "vault-agent"])
    let reason = try refusal([
      "agent-inject": "true", "role": "a", "agent-service-account-token-audience": "vault",
      "agent-service-account-token-volume-name": "account",
    ])
    #expect(reason?.contains("set only one of") == true)
  }

  @Test func refusesSystemNamespaces() throws {
    let pod = JSONValue.object(try annotated(plainPod, ["agent-inject": "true", "role": "a"]))
    let result = Injector(defaultSettings).reviewPod(
      try review(pod, namespace: "kube-system"), supportsNativeSidecars: false)
    guard case .refused(let message) = result.outcome else {
      Issue.record("the pod is not refused")
      return
    }
    #expect(message.hasSuffix("cannot inject into system namespaces: kube-system"))
  }

  @Test(arguments: [("coffer-login-lab", "vault", true), ("shop", "coffer-login-lab", true), ("shop", "vault", false)])
  func refusesTheAccountOfAdministrators(namespace: String, audience: String, isRefused: Bool) throws {
    var pod = try annotated(plainPod, ["agent-inject": "true", "role": "a"])
    var spec = pod["spec"]?.objectValue ?? [:]
    let source: JSONValue = ["serviceAccountToken": ["path": "token", "audience": .string(audience)]]
    spec["volumes"] = [["name": "login", "projected": ["sources": [source]]]]
    pod["spec"] = .object(spec)
    let result = Injector(defaultSettings).reviewPod(
      try review(.object(pod), namespace: namespace), supportsNativeSidecars: false)
    var refusal = ""
    if case .refused(let message) = result.outcome { refusal = message }
    #expect(isRefused ? refusal.contains("is reserved for the logins of administrators") : refusal.isEmpty)
  }

  @Test func namesFilesAfterSecrets() throws {
    let pod = try InjectedPod([
      "agent-inject": "true", "role": "a", "agent-inject-secret-DB": "kv/a", "agent-inject-template-x": "text",
      "agent-inject-template-file-y": "/custom/y", "agent-inject-secret-off": " ", "agent-inject-file-x": "../x/./y",
      "preserve-secret-case-DB": "true", "secret-volume-path-y": "/etc/y/", "agent-inject-secret-z": "kv/z",
      "agent-template-left-delim-z": "[[", "agent-template-right-delim-z": "]]",
    ])
    let templates = try pod.configuration()["template"]?.arrayValue ?? []
    #expect(
      templates.map { $0["destination"]?.stringValue } == [
        "/vault/secrets/DB", "/vault/x/y", "/etc/y/y", "/vault/secrets/z",
      ])
    #expect(templates[1]["contents"] == "text")
    #expect(templates[2]["source"] == "/custom/y")
    #expect(templates[3]["contents"]?.stringValue?.hasPrefix("[[ with secret \"kv/z\" ]]") == true)
    #expect(pod.mounts("app").suffix(2) == ["/vault/secrets", "/etc/y"])
  }

  @Test func usesTheInstallationsSettings() throws {
    var settings = defaultSettings
    settings.authorityCertificate = "PEM"
    settings.setsSecurityContext = false
    let pod = try InjectedPod(["agent-inject": "true", "role": "a"], settings: settings)
    #expect(pod.variable("VAULT_CACERT_BYTES") == "PEM")
    #expect(pod.container("vault-agent")?["securityContext"] == nil)
    let other = try InjectedPod(
      ["agent-inject": "true", "role": "a", "ca-cert": "/vault/tls/ca.crt", "agent-run-as-user": "7"],
      settings: settings)
    #expect(other.variable("VAULT_CACERT_BYTES") == nil)
    #expect(other.container("vault-agent")?["securityContext"]?["runAsUser"] == 7)
    #expect(other.container("vault-agent")?["securityContext"]?["seccompProfile"] == ["type": "RuntimeDefault"])
  }

  @Test func patchesTheAgentsContainers() throws {
    let patch =
      #"[{"op": "replace", "path": "/name", "value": "agent"}, {"op": "add", "path": "/env/-", "value": {"name": "A"}}]"#
    let pod = try InjectedPod(["agent-inject": "true", "role": "a", "agent-json-patch": patch])
    #expect(pod.names("containers") == ["app", "agent"])
    #expect(pod.container("agent")?["env"]?.arrayValue?.last == ["name": "A"])
    let message = try refusal(["agent-inject": "true", "role": "a", "agent-init-json-patch": "[{}]"])
    #expect(message?.contains("agent-init-json-patch") == true)
  }
}

@Suite struct NativeSidecarTests {
  private let annotations: KeyValuePairs = [
    "agent-inject": "true", "role": "a", "agent-native-sidecar": "true", "agent-inject-secret-db": "kv/db",
    "agent-cache-enable": "true",
  ]

  @Test func replacesBothContainers() throws {
    let pod = try InjectedPod(annotations, native: true)
    #expect(pod.names("initContainers") == ["vault-agent"])
    #expect(pod.names("containers") == ["app"])
    let agent = pod.container("vault-agent")
    #expect(agent?["restartPolicy"] == "Always")
    let probe = agent?["startupProbe"]?["exec"]?["command"]?.arrayValue ?? []
    #expect(probe.suffix(2) == ["/home/vault/.vault-token", "/vault/secrets/db"])
    #expect(try pod.configuration()["exit_after_auth"] == false)
    #expect(try pod.configuration()["cache"]?["persist"] == nil)
  }

  @Test func needsTheClustersSupport() throws {
    let pod = try InjectedPod(annotations, native: false)
    #expect(pod.names("initContainers") == ["vault-agent-init"])
    #expect(pod.names("containers") == ["app", "vault-agent"])
  }

  @Test func canBeTheDefault() throws {
    var settings = defaultSettings
    settings.usesNativeSidecars = true
    let native = try InjectedPod(["agent-inject": "true", "role": "a"], settings: settings, native: true)
    #expect(native.names("initContainers") == ["vault-agent"])
    let ordinary = try InjectedPod(
      ["agent-inject": "true", "role": "a", "agent-native-sidecar": "false"], settings: settings, native: true)
    #expect(ordinary.names("containers") == ["app", "vault-agent"])
  }

  @Test(arguments: [
    ["agent-inject-perms-db", "0400", "agent-inject-secret-DB", "secret/db"],
    ["error-on-missing-key-db", "true", "agent-configmap", "own"],
    ["agent-inject-perms-token", "0400", "agent-inject-token", "true"],
  ])
  func refusesLimitsWithoutEffect(_ pairs: [String]) throws {
    let text = try refusal(["agent-inject": "true", "role": "a", pairs[0]: pairs[1], pairs[2]: pairs[3]])
    #expect(text?.contains("\(pairs[0]) would have no effect") == true)
  }

  @Test func followsAnInitContainerWithTheUsersConfiguration() throws {
    let pod = try InjectedPod(
      ["agent-inject": "true", "agent-configmap": "own", "agent-native-sidecar": "true"], native: true)
    #expect(pod.names("initContainers") == ["vault-agent-init", "vault-agent"])
    #expect(pod.container("vault-agent")?["startupProbe"] == nil)
  }
}
