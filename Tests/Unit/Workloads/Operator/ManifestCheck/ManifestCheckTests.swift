import JSONText
import KubernetesClient
import Primitives
import Testing

@testable import ManifestCheck

/// A server that admits one account, and knows one secret with one field.
private final class TestServer {
  private(set) var bodies: [JSONObject] = []
  var data: JSONObject = ["admitted": true, "objection": ""]
  /// By path. Without an entry, the path is denied.
  var responses: StringMap<JSONObject> = [:]

  func post(_ path: String, _ body: JSONObject, _ namespace: String) -> JSONObject? {
    #expect(path == "sys/kubernetes/check")
    bodies.append(body)
    let responses = (body["requests"]?.arrayValue ?? []).map { request -> JSONValue in
      let path = request["path"]?.stringValue ?? ""
      var response = self.responses[path] ?? ["allowed": false, "missing_rule": .string("path \"\(path)\" {}")]
      response["path"] = .string(path)
      response["mount"] = response["mount"] ?? .string(path.prefix { $0 != "/" } + "/")
      return .object(response)
    }
    var data = data
    data["requests"] = .array(responses)
    return data
  }

  func check(_ text: String) throws -> [String] {
    var manifests = Manifests(defaultNamespace: "shop")
    try manifests.add(Array(text.utf8), from: "test")
    return ManifestCheck(manifests, operatorNamespace: "coffer", agentFunctions: functions).run(post: post).flatMap {
      object in
      object.findings.map { "\(object.kind) \(object.name) \($0.result.rawValue): \($0.text)\($0.missingRule)" }
    }
  }
}

@Test func aResourceOfTheClusterHasNoNamespace() throws {
  var manifests = Manifests(defaultNamespace: "shop")
  for kind in ["ClusterSecretStore", "ClusterGenerator", "SecretStore"] {
    try manifests.add(Array("kind: \(kind)\nmetadata: {name: a, namespace: web}".utf8), from: "test")
  }
  #expect(manifests.objects.map(\.name.namespace) == ["", "", "web"])
}

private let functions: StringSet = ["secret", "secrets", "pkiCert", "env"]

private let login = """
  apiVersion: secrets.hashicorp.com/v1beta1
  kind: VaultConnection
  metadata: {name: default, namespace: coffer}
  spec: {address: "https://vault:8200", caCertSecretRef: ca}
  ---
  apiVersion: secrets.hashicorp.com/v1beta1
  kind: VaultAuth
  metadata: {name: web}
  spec: {method: kubernetes, mount: kubernetes, kubernetes: {role: web, serviceAccount: cart}}
  ---

  """

@Suite struct ManifestCheckTests {
  private let secret = """
    apiVersion: secrets.hashicorp.com/v1beta1
    kind: VaultStaticSecret
    metadata: {name: config}
    spec: {type: kv-v2, mount: kv, path: web/config, vaultAuthRef: web, destination: {name: config}}
    """

  private func restartWarnings(
    _ resource: String, workload: String = "StatefulSet", annotations: String = "", strategy: String = "RollingUpdate"
  ) throws
    -> [String]
  {
    let pods = """

      ---
      apiVersion: apps/v1
      kind: \(workload)
      metadata: {name: web, annotations: {\(annotations)}}
      spec: {updateStrategy: {type: \(strategy)},
        template: {spec: {containers: [{name: web, envFrom: [{secretRef: {name: login}}]}]}}}
      """
    return try TestServer().check(login + resource + pods).compactMap {
      $0.cut(at: " warning: ").after.map(String.init)
    }
  }

  @Test func warnsOfALoginThatNothingRestarts() throws {
    func resource(_ path: String = "creds/web", restarts kind: String = "") -> String {
      """
      apiVersion: secrets.hashicorp.com/v1beta1
      kind: VaultDynamicSecret
      metadata: {name: login}
      spec: {mount: db, path: \(path), vaultAuthRef: web, destination: {name: login},
        rolloutRestartTargets: [\(kind.isEmpty ? "" : "{kind: \(kind), name: web}")]}
      """
    }
    let unrestarted =
      "StatefulSet/web reads the login in the Secret login only at its start, and nothing restarts it before the lease "
      + "ends: add it to rolloutRestartTargets"
    #expect(try restartWarnings(resource()) == [unrestarted])
    #expect(
      try restartWarnings(resource(restarts: "Deployment"))
        == ["the manifests have no Deployment/web to restart, but StatefulSet/web", unrestarted])
    #expect(try restartWarnings(resource(restarts: "StatefulSet")) == [])
    #expect(try restartWarnings(resource(restarts: "StatefulSet"), strategy: "OnDelete").count == 1)
    #expect(try restartWarnings(resource("static-creds/web")) == [])
    #expect(try restartWarnings(resource(), workload: "Job") == [])
    #expect(try restartWarnings(resource(), annotations: #"reloader.stakater.com/auto: "true""#) == [])
  }

  @Test func warnsOfAGeneratedLoginThatNothingRestarts() throws {
    let resources = """
      apiVersion: generators.external-secrets.io/v1alpha1
      kind: VaultDynamicSecret
      metadata: {name: made}
      spec: {path: db/creds/web, provider: {server: "https://vault", auth: {kubernetes: {role: web, serviceAccountRef: {name: cart}}}}}
      ---
      apiVersion: external-secrets.io/v1
      kind: ExternalSecret
      metadata: {name: login}
      spec: {dataFrom: [{sourceRef: {generatorRef: {kind: VaultDynamicSecret, name: made}}}]}
      """
    #expect(try restartWarnings(resources).map { $0.hasSuffix("coffer.dev/rollout-restart-targets") } == [true])
  }

  @Test func warnsOfTheOperatorsOwnIdentity() throws {
    let store = """
      apiVersion: external-secrets.io/v1
      kind: SecretStore
      metadata: {name: vault}
      spec: {provider: {vault: {server: "https://vault", auth: {kubernetes: {role: web}}}}}
      """
    #expect(try TestServer().check(store).first?.hasPrefix("SecretStore vault warning: logs in with the op") == true)
    #expect(try TestServer().check(store.replacing("web", with: "web, serviceAccountRef: {name: web}")).isEmpty)
  }

  @Test func saysIfTheTokenLacksAnAudience() throws {
    let server = TestServer()
    server.data["needs_audience"] = true
    let findings = try server.check(login + secret)
    #expect(findings.first?.contains("skipped: the role kubernetes/web requires an audience") == true)
    #expect(findings.first?.contains("add `audiences: [vault]`") == true)
  }

  @Test func agentsHaveTheAudienceOfTheirProjectedToken() throws {
    let pod = """
      apiVersion: v1
      kind: Pod
      metadata:
        name: web
        annotations:
          vault.hashicorp.com/agent-inject: "true"
          vault.hashicorp.com/role: web
          vault.hashicorp.com/agent-service-account-token-volume-name: token
      spec:
        containers: [{name: web}]
        volumes: [{name: token, projected: {sources: [{serviceAccountToken: {path: token, audience: vault}}]}}]
      """
    let server = TestServer()
    _ = try server.check(pod)
    #expect(server.bodies.first?["audiences"] == ["vault"])
    let findings = try server.check(pod.replacing("volume-name: token", with: "volume-name: none"))
    #expect(findings.first?.hasPrefix("Pod web failed: the pod has no projected volume") == true)
  }

  @Test func asksWhatTheOperatorWillAsk() throws {
    let server = TestServer()
    server.responses["kv/data/web/config"] = ["allowed": true, "exists": true]
    let findings = try server.check(login + secret)
    #expect(
      findings == [
        "VaultStaticSecret config ok: the role kubernetes/web admits the ServiceAccount shop/cart",
        "VaultStaticSecret config ok: the role kubernetes/web may read kv/data/web/config",
      ])
    let body = try #require(server.bodies.first)
    #expect(body["mount"] == "kubernetes")
    #expect(body["role"] == "web")
    #expect(body["service_account_name"] == "cart")
    #expect(body["service_account_namespace"] == "shop")
    #expect(server.bodies.count == 1)
  }

  @Test func tellsEachMistake() throws {
    let server = TestServer()
    #expect(
      try server.check(login + secret).last == "VaultStaticSecret config failed: the role kubernetes/web may not read "
        + "kv/data/web/config: add this rule to one of its policiespath \"kv/data/web/config\" {}")
    server.responses["kv/data/web/config"] = ["allowed": true, "exists": false]
    #expect(
      try server.check(login + secret).last == "VaultStaticSecret config failed: nothing is at kv/data/web/config")
    server.data = ["admitted": false, "objection": "no"]
    #expect(
      try server.check(login + secret).first
        == "VaultStaticSecret config failed: the role kubernetes/web does not admit the ServiceAccount shop/cart: no")
  }

  @Test func leasesAndCertificatesAreRequestedAsTheOperatorDoes() throws {
    let server = TestServer()
    _ = try server.check(
      login + """
        apiVersion: secrets.hashicorp.com/v1beta1
        kind: VaultDynamicSecret
        metadata: {name: db}
        spec: {mount: postgres, path: creds/web, vaultAuthRef: web, destination: {name: db}}
        ---
        apiVersion: secrets.hashicorp.com/v1beta1
        kind: VaultPKISecret
        metadata: {name: tls}
        spec: {mount: pki, role: web, commonName: web.example.com, vaultAuthRef: web, destination: {name: tls}}
        """)
    // One login for both, so one question.
    #expect(server.bodies.count == 1)
    let requests = server.bodies.first?["requests"]?.arrayValue ?? []
    #expect(requests.map { $0["path"] } == ["postgres/creds/web", "pki/issue/web"])
    #expect(requests.map { $0["operation"] } == ["read", "update"])
  }

  @Test func externalSecretsNameFieldsAndCanMeanOtherPaths() throws {
    let server = TestServer()
    server.responses["kv/data/web"] = ["allowed": true, "exists": true, "missing_fields": ["user"]]
    let findings = try server.check(
      """
      apiVersion: external-secrets.io/v1
      kind: SecretStore
      metadata: {name: vault}
      spec:
        provider:
          vault:
            server: https://vault:8200
            path: kv/data
            auth: {kubernetes: {role: web, serviceAccountRef: {name: cart}}}
      ---
      apiVersion: external-secrets.io/v1
      kind: SecretStore
      metadata: {name: cloud}
      spec: {provider: {aws: {service: SecretsManager}}}
      ---
      apiVersion: external-secrets.io/v1
      kind: ExternalSecret
      metadata: {name: login}
      spec:
        secretStoreRef: {name: vault}
        data:
          - {secretKey: a, remoteRef: {key: web, property: user}}
          - {secretKey: b, remoteRef: {key: web, property: password}}
          - {secretKey: c, remoteRef: {key: web}, sourceRef: {storeRef: {name: cloud}}}
      """)
    #expect(server.bodies.first?["requests"]?.arrayValue?.first?["path"] == "kv/data/data/web")
    #expect(server.bodies.first?["requests"]?.arrayValue?.first?["fields"] == ["user", "password"])
    #expect(
      findings == [
        "ExternalSecret login ok: the role kubernetes/web admits the ServiceAccount shop/cart",
        "ExternalSecret login failed: the secret at kv/data/web has no field \"user\"",
      ])
  }

  @Test func podsAreCheckedByTheirAnnotations() throws {
    let server = TestServer()
    server.responses["kv/web"] = ["allowed": true, "exists": true]
    let findings = try server.check(
      """
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        template:
          metadata:
            annotations:
              vault.hashicorp.com/agent-inject: "true"
              vault.hashicorp.com/role: web
              vault.hashicorp.com/agent-inject-secret-config: kv/web
              vault.hashicorp.com/agent-inject-template-tls: |
                {{ with pkiCert "pki/issue/web" "common_name=a" }}{{ .Cert }}{{ end }}
          spec: {serviceAccountName: cart, containers: [{name: a, image: a}]}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: odd}
      data: {flag: yes}
      """)
    #expect(
      findings == [
        "Deployment web ok: the role kubernetes/web admits the ServiceAccount shop/cart",
        "Deployment web ok: the role kubernetes/web may read kv/web",
        "Deployment web failed: the role kubernetes/web may not update pki/issue/web: add this rule to one of its "
          + "policiespath \"pki/issue/web\" {}",
      ])
    #expect(server.bodies.first?["requests"]?.arrayValue?.first?["template"] == true)
  }

  private func pod(_ template: String, _ more: JSONObject = [:]) -> String {
    var annotations: JSONObject = ["agent-inject": "true", "role": "web", "agent-inject-template-a": .string(template)]
    for member in more.members { annotations[member.name] = member.value }
    let named = JSONObject(annotations.members.map { ("vault.hashicorp.com/" + $0.name, $0.value) })
    let pod: JSONObject = [
      "kind": "Pod", "metadata": ["name": "web", "annotations": .object(named)],
      "spec": ["containers": [["name": "a"]]],
    ]
    return JSONText(pod).string
  }

  private func requests(_ manifest: String) throws -> [String] {
    let server = TestServer()
    _ = try server.check(manifest)
    return (server.bodies.first?["requests"]?.arrayValue ?? []).map { request in
      let version = request["version"]?.int64Value ?? 0
      return "\(request["operation"]?.stringValue ?? "") \(request["path"]?.stringValue ?? "")"
        + (version > 0 ? " \(version)" : "")
    }
  }

  private static let templates: [(String, [String])] = [
    ("{{ with secret \"pki/issue/web\"\n  \"common_name=a\" }}{{ end }}", ["update pki/issue/web"]),
    (#"{{ $n := "common_name=a" }}{{ secret "pki/issue/web" $n }}"#, ["update pki/issue/web"]),
    (#"{{ secret "pki/issue/web" (printf "common_name=%s" (env "N")) }}"#, ["update pki/issue/web"]),
    (
      #"{{ "ttl=1h" | secret "a/b" }}{{ secret "a/c" "" }}{{ pkiCert "a/d" }}"#,
      ["update a/b", "update a/c", "update a/d"]
    ),
    (#"{{ secret "/kv/data/app?version=1" }}{{ secrets "kv/team/" }}"#, ["read kv/data/app 1", "list kv/team"]),
    (#"key "dns" { secret "{{ with secret "kv/app" }}{{ end }}"; };{{/* secret "kv/old" */}}"#, ["read kv/app"]),
    (
      #"{{ $p := printf "kv/%s" "a" }}{{ if 1 }}{{ $p := "kv/b" }}{{ else }}{{ (secret $p).Data }}{{ end }}"#,
      ["read kv/a"]
    ),
    (#"{{ define "x" }}{{ secret . }}{{ end }}{{ template "x" "kv/a" }}"#, ["read kv/a"]),
    (#"{{ define "unused" }}{{ secret "kv/a" }}{{ end }}{{ "kv/b" | secret }}"#, ["read kv/b"]),
    (#"{{ define "x" }}{{ template "x" (print . .) }}{{ end }}{{ template "x" "a" }}"#, []),
  ]

  @Test(arguments: templates) func templatesAreReadAsTheAgentReadsThem(template: String, expected: [String]) throws {
    #expect(try requests(pod(template)) == expected)
  }

  @Test func templatesCanHaveOtherDelimiters() throws {
    let delimiters: JSONObject = ["agent-template-left-delim-a": "[[", "agent-template-right-delim-a": "]]"]
    #expect(try requests(pod(#"{{ secret "kv/a" }}[[ secret "kv/b" ]]"#, delimiters)) == ["read kv/b"])
  }

  @Test func whatIsNotKnownIsSkipped() throws {
    for manifest in [
      pod(#"{{ secret (env "P") }}"#), pod(#"{{ $p := "a" }}{{ if 1 }}{{ $p = "b" }}{{ end }}{{ secret $p }}"#),
      pod("", ["agent-inject-template-file-a": "/a.tmpl"]), pod("", ["agent-configmap": "agent"]),
      "{apiVersion: external-secrets.io/v1alpha1, kind: PushSecret, metadata: {name: web}}",
    ] {
      #expect(try TestServer().check(manifest).first?.contains(" web skipped: ") == true, "\(manifest)")
    }
  }

  @Test(arguments: [#"{{ with secret "kv/a" }}"#, "{{ secert 1 }}", #"{{ secret "a" "b" }}"#, #"{{ secret "/" }}"#])
  func templatesThatTheAgentRefusesFail(template: String) throws {
    #expect(try TestServer().check(pod(template)).first?.hasPrefix("Pod web failed: the agent will refuse") == true)
  }

  @Test func templatesOfResourcesAreParsed() throws {
    let own = secret.replacing(
      "{name: config}}", with: #"{name: a, transformation: {templates: {a: {text: "{{ if }}"}}}}}"#)
    #expect(try TestServer().check(login + own).first?.contains(#"failed: template "a""#) == true)
    let external = """
      apiVersion: external-secrets.io/v1
      kind: SecretStore
      metadata: {name: a}
      spec: {provider: {vault: {server: "https://a", auth: {kubernetes: {role: a, serviceAccountRef: {name: a}}}}}}
      ---
      apiVersion: external-secrets.io/v1
      kind: ExternalSecret
      metadata: {name: a}
      spec: {secretStoreRef: {name: a}, dataFrom: [{extract: {key: kv/a}}], target: {template: {data: {a: "{{ if }}"}}}}
      """
    #expect(try TestServer().check(external).first?.contains(#"failed: the template "a""#) == true)
  }

  @Test func needsNoConnection() throws {
    let auth = try #require(login.split(separator: "---\n").dropFirst().first)
    #expect(try requests(auth + "---\n" + secret) == ["read kv/data/web/config"])
  }

  @Test(arguments: [
    ("kv-v2", "data/web", "kv/", 2, "twice"), ("kv-v2", "web", "", 0, "no secrets engine"),
    ("kv-v2", "kv/web", "kv/", 2, "repeats the mount"), ("kv-v2", "web", "kv/", 1, "has version 1"),
    ("kv-v1", "web", "kv/", 2, "has version 2"),
  ])
  func advisesNoRuleForAPathThatCannotWork(type: String, path: String, mount: String, version: Int, cause: String)
    throws
  {
    let server = TestServer()
    server.responses["kv/\(type == "kv-v2" ? "data/" : "")\(path)"] = [
      "allowed": false, "missing_rule": "RULE", "mount": .string(mount), "kv_version": .int(version),
    ]
    let manifest = secret.replacing("kv-v2", with: type).replacing("web/config", with: path)
    let finding = try #require(try server.check(login + manifest).last)
    #expect(finding.contains(cause) && !finding.contains("RULE"), "\(finding)")
  }

  @Test func saysWhichObjectIsMissing() throws {
    let server = TestServer()
    #expect(
      try server.check(secret) == [
        "VaultStaticSecret config skipped: the manifests have no VaultAuth shop/web: check them together with its file"
      ])
    #expect(server.bodies.isEmpty)
  }

  @Test func readsLists() throws {
    var manifests = Manifests(defaultNamespace: "a")
    try manifests.add(
      Array(#"{"kind": "List", "items": [{"kind": "Pod", "metadata": {"name": "p"}}, 1]}"#.utf8), from: "test")
    #expect(manifests.objects.map(\.name.description) == ["a/p"])
  }

  @Test func namesTheLineOfAMistake() throws {
    var manifests = Manifests(defaultNamespace: "a")
    let text = "a: 1\n---\napiVersion: external-secrets.io/v1\nkind: [}\nmetadata: {}\n"
    var message = ""
    do { try manifests.add(Array(text.utf8), from: "chart.yaml") } catch { message = error.description }
    #expect(message.hasPrefix("chart.yaml, line 4: "))
  }

  /// Whatever manifests contain, the check ends and never asks about an empty path.
  @Test func acceptsAnyManifest() throws {
    let random = RandomSource.seeded(7)
    let text = Array((login + secret).utf8)
    let parts = [
      "---\n", "null", "[]", "{}", "key: ", "\r\n", "e\u{301}", "\u{0}", ": ", "..", "/", "kind: List\nitems: ",
    ]
    for _ in 0..<500 {
      var damaged = text
      for _ in 0...random.below(4) {
        let at = Int(random.below(UInt64(damaged.count)))
        let part = parts[Int(random.below(UInt64(parts.count)))]
        damaged.replaceSubrange(at..<min(damaged.count, at + Int(random.below(12))), with: Array(part.utf8))
      }
      var manifests = Manifests(defaultNamespace: "shop")
      guard (try? manifests.add(damaged, from: "test")) != nil else { continue }
      let server = TestServer()
      for object in ManifestCheck(manifests, operatorNamespace: "coffer", agentFunctions: functions).run(
        post: server.post)
      {
        #expect(!object.findings.isEmpty)
      }
    }
  }
}
