import Testing

@Suite struct AppManifestsTests {
  let fixture = CommandFixture()

  init() {
    fixture.files["a/x.hcl"] = Array(
      """
      app_defaults { kv_mount = "secret" kubernetes_audience = "coffer" }
      app "ledger" {
        namespaces = ["team-*"]
        share "rates" { with = ["billing"] }
      }
      app "billing" {
        namespaces = ["shop", "staging"]
        database   = "main"
        reads      = ["ledger/rates"]
        generate "key" {}
      }
      app "job" { service_accounts = [] }
      app "old_name" {}
      """.utf8)
  }

  private func lines(_ prefix: String) -> [String] {
    fixture.output.split(separator: "\n").filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
  }

  @Test func printsAResourceForEachSecretOfTheRole() {
    #expect(fixture.run("app", "manifests", "-namespace=shop", "-restart=web", "billing", "a") == 0)
    #expect(
      lines("kind: ") == [
        "ServiceAccount", "VaultAuth", "VaultStaticSecret", "VaultStaticSecret", "VaultDynamicSecret",
      ])
    #expect(lines("  name: ") == ["billing", "billing", "billing", "billing-ledger-rates", "billing-database"])
    #expect(lines("  mount: ") == ["kubernetes", "secret", "secret", "postgres"])
    #expect(lines("  path: ") == ["billing/config", "ledger/rates", "creds/billing"])
    #expect(fixture.output.contains("    audiences:\n    - coffer\n    role: billing\n"))
    #expect(lines("    name: web").count == 3)
    #expect(fixture.requests.isEmpty)
  }

  @Test func restartsNamedWorkloadsAndByDefaultThoseWithOutdatedPods() {
    #expect(fixture.run("app", "manifests", "-namespace=shop", "-restart=sts/db", "-restart=web", "billing", "a") == 0)
    #expect(fixture.output.contains("  - kind: StatefulSet\n    name: db\n  - kind: Deployment\n    name: web\n"))
    #expect(fixture.run("app", "manifests", "billing", "a") == 0)
    #expect(fixture.output.contains("  annotations:\n    coffer.dev/rollout-restart: \"true\"\n"))
    #expect(fixture.run("app", "manifests", "-restart-outdated=false", "billing", "a") == 0)
    #expect(!fixture.output.contains("rollout-restart"))
  }

  @Test func printsAResourceForEachFurtherSecret() {
    fixture.files["b/x.hcl"] = Array(
      #"app "blog" { secret "blog/openai" {} secret "blog/a/key" {} secret "blog/b/key" {} folders = ["blog"] }"#.utf8)
    #expect(fixture.run("app", "manifests", "blog", "b") == 0)
    #expect(lines("  name: ") == ["blog", "blog", "blog-openai", "blog-blog-a-key", "blog-blog-b-key"])
    #expect(lines("  path: ") == ["blog/openai", "blog/a/key", "blog/b/key"])
  }

  @Test func refusesASecretThatAnotherApplicationWritesInTheSameNamespace() {
    let text = #"app "shop" { secret "shop/api" {} } app "shop-api" { namespaces = ["sho*", "api"] }"#
    fixture.files["b/x.hcl"] = Array(text.utf8)
    #expect(fixture.run("app", "manifests", "shop", "b") == 1)
    #expect(fixture.errors.contains("has the Secret shop/shop-api, too"))
    #expect(fixture.run("app", "manifests", "-namespace=shop", "shop-api", "b") == 1)
    #expect(fixture.run("app", "manifests", "-namespace=api", "shop-api", "b") == 0)
    #expect(fixture.run("app", "manifests", "-delivery=injector", "shop", "b") == 0)
  }

  @Test func printsAnnotationsForTheInjector() {
    #expect(fixture.run("app", "manifests", "-delivery=injector", "billing", "a") == 0)
    #expect(lines("kind: ") == ["ServiceAccount", "ServiceAccount"])
    #expect(lines("  namespace: ") == ["shop", "staging"])
    let annotations = lines("#       vault.hashicorp.com/")
    #expect(annotations.contains("agent-service-account-token-audience: coffer"))
    #expect(annotations.contains("agent-inject-secret-config.json: secret/data/billing/config"))
    #expect(annotations.contains("agent-inject-secret-database.json: postgres/creds/billing"))
  }

  @Test func readsTheValuesOfTheChart() {
    fixture.files["values.yaml"] = Array(
      """
      preset: {enabled: true}
      configuration:
        variables: {stage: test}
        files:
          broken.hcl: app {
          shop.hcl: |
            app "shop" { namespaces = ["shop-${var.stage}"] }
      """.utf8)
    fixture.files["live.yml"] = Array("configuration: {variables: {stage: live}, files: {broken.hcl: null}}".utf8)
    #expect(fixture.run("app", "manifests", "shop", "values.yaml", "live.yml") == 0)
    #expect(lines("  mount: ") == ["kubernetes", "secret"])
    #expect(lines("  namespace: ") == ["shop-live", "shop-live", "shop-live"])
    #expect(fixture.run("app", "manifests", "shop", "values.yaml") == 1)
    #expect(fixture.errors.contains("broken.hcl:1"))
  }

  @Test(arguments: [
    "configuration: {extraArgs: [-var=stage=live]}",
    "spec: {source: {helm: {parameters: [{name: configuration.variables.stage, value: live}]}}}",
  ])
  func refusesOverridesOutsideTheVariables(text: String) {
    fixture.files["values.yaml"] = Array(text.utf8)
    #expect(fixture.run("app", "manifests", "shop", "values.yaml") == 1)
    #expect(fixture.errors.contains("values.yaml: move the"))
  }

  @Test func warnsOfADefaultMountThatNoFileDeclares() {
    fixture.files["shop.hcl"] = Array(#"app "shop" { generate "key" {} }"#.utf8)
    #expect(fixture.run("app", "manifests", "shop", "shop.hcl") == 0)
    #expect(fixture.errors.contains("mount kvv2"))
  }

  @Test(arguments: [
    (["billing", "values.yaml"], "not both"),
    (["ledger"], "Choose one with -namespace"), (["-namespace=shop", "ledger"], "does not admit -namespace=shop"),
    (["-service-account=a", "billing"], "does not admit"), (["job"], "no service_accounts"),
    (["old_name"], "does not allow"), (["none"], "Declared are: billing"), (["-delivery=a", "billing"], "-delivery"),
    (["-delivery=injector", "-restart=a", "billing"], "-restart"), (["-restart=Job/a", "billing"], "KIND/NAME"),
    (["-restart=Deployment/", "billing"], "KIND/NAME"),
  ])
  func refusesManifestsThatCannotWork(words: [String], reason: String) {
    #expect(fixture.runAll(["app", "manifests"] + words + ["a"]) == 1)
    #expect(fixture.errors.contains(reason) && fixture.output.isEmpty, "\(fixture.errors)")
  }
}
