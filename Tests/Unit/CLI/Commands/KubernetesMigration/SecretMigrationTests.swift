import JSONText
import KubernetesClient
import Primitives
import Testing

@testable import MigrationCommands

@Suite struct SecretMigrationTests {
  // MARK: Copies

  @Test func copiesOfAProgramAreOneSecret() throws {
    let plan = try SecretMigration([
      reflected("blog/registry", from: "shop/registry"), secret("shop/registry", writtenBy: "kubectl-create"),
      reflected("web/registry", from: "shop/registry"),
    ])
    #expect(plan.summary == ["shop/registry: shop/registry blog/registry web/registry"])
    #expect(plan.items[0].writers == ["reflector"])
    #expect(plan.candidates.isEmpty)
  }

  @Test func equalContentsProveNothing() throws {
    // Two teams applied the same default password, and an installer wrote one to each namespace.
    for manager in ["", "kubectl-client-side-apply", "some-installer"] {
      let plan = try SecretMigration([
        secret("shop/smtp", writtenBy: manager), secret("web/smtp", writtenBy: manager),
      ])
      #expect(plan.summary == ["shop/smtp: shop/smtp", "web/smtp: web/smtp"])
      #expect(plan.candidates.map(\.description) == ["shop,web/smtp"])
    }
  }

  @Test func aMarkThatAPersonCopiedProvesNothing() throws {
    // `kubectl get -o yaml | kubectl apply` keeps annotations.
    let byHand = reflected("web/registry", from: "shop/registry", by: "kubectl-client-side-apply")
    let original = secret("shop/registry")
    #expect(try SecretMigration([original, byHand]).items.count == 2)
    // Somebody changed a value afterwards.
    var edited = reflected("web/registry", from: "shop/registry")
    var records = edited.metadata["managedFields"]?.arrayValue ?? []
    records.append(["manager": "kubectl-edit", "fieldsV1": ["f:data": ["f:password": [:]]]])
    edited.metadata["managedFields"] = .array(records)
    #expect(try SecretMigration([original, edited]).items.count == 2)
    // Without records, nothing is known.
    edited.metadata["managedFields"] = nil
    #expect(try SecretMigration([original, edited]).items.count == 2)
    // Somebody else wrote the values.
    let marks = JSONObject(byHand.annotations.keys.map { ("f:" + $0, JSONValue.object([:])) })
    edited.metadata["managedFields"] = [
      ["manager": "reflector", "fieldsV1": ["f:metadata": ["f:annotations": .object(marks)]]],
      ["manager": "kubectl-edit", "fieldsV1": ["f:data": ["f:password": [:]]]],
    ]
    #expect(try SecretMigration([original, edited]).items.count == 2)
  }

  @Test func copiesOfDifferentOriginalsStayApart() throws {
    let plan = try SecretMigration([
      secret("a/db"), reflected("b/db", from: "a/db"), secret("c/db"), reflected("d/db", from: "c/db"),
    ])
    #expect(plan.summary == ["a/db: a/db b/db", "c/db: c/db d/db"])
    #expect(plan.candidates.map(\.description) == ["a,b,c,d/db"])
  }

  @Test func copiesWithOtherContentsStayApart() throws {
    let plan = try SecretMigration([secret("a/db", ["password": "new"]), reflected("b/db", from: "a/db")])
    #expect(plan.summary == ["a/db: a/db", "b/db: b/db"])
    #expect(plan.candidates.isEmpty)
    let otherType = secret("a/db", type: "example.com/db")
    #expect(try SecretMigration([otherType, reflected("b/db", from: "a/db")]).items.count == 2)
  }

  @Test func aPersonCanNameAJob() throws {
    let objects = [
      secret("a/db", writtenBy: "kubectl-create"), secret("b/db", writtenBy: "sync"), secret("c/db", writtenBy: "sync"),
    ]
    #expect(try SecretMigration(objects).items.count == 3)
    let plan = try SecretMigration(objects) { $0.copyJobs = ["sync"] }
    #expect(plan.summary == ["a/db: a/db b/db c/db"])
    #expect(plan.items[0].writers == ["sync"])
  }

  @Test func aPersonCanConfirmCopies() throws {
    let objects = [secret("a/db"), secret("b/db"), secret("c/db"), secret("d/db", ["password": "other"])]
    let copies = try #require(ConfirmedCopies("c,b/db"))
    let plan = try SecretMigration(objects) { $0.confirmed = [copies] }
    #expect(plan.summary == ["a/db: a/db", "b/db: b/db c/db", "d/db: d/db"])
    for wrong in ["a,d/db", "a,x/db"] {
      let copies = try #require(ConfirmedCopies(wrong))
      #expect(throws: ClusterSecret.Invalid.self) { try SecretMigration(objects) { $0.confirmed = [copies] } }
    }
    for malformed in ["a/db", "db", "a,b", "a,b/c/d"] { #expect(ConfirmedCopies(malformed) == nil) }
  }

  @Test func aSecondRunKeepsWhatIsDelivered() throws {
    let copies = try #require(ConfirmedCopies("a,b/db"))
    let plan = try SecretMigration([secret("a/db", owner: "VaultStaticSecret"), secret("b/db")]) {
      $0.confirmed = [copies]
    }
    #expect(plan.items.isEmpty)
    #expect(plan.omissions.map(\.reason) == ["made by their VaultStaticSecret", "copies of a/db, which stays"])
  }

  // MARK: Selection

  @Test func secretsOfProgramsStay() throws {
    let certificate: StringMap<String> = ["cert-manager.io/certificate-name": "web"]
    let plan = try SecretMigration([
      secret("a/token", type: "kubernetes.io/service-account-token"),
      secret("a/sh.helm.release.v1.app.v1", type: "helm.sh/release.v1"), secret("a/tls", annotations: certificate),
      secret("a/acme", writtenBy: "cert-manager-clusterissuers"), secret("a/db", owner: "ExternalSecret"),
      secret("a/orphan", labels: ["reconcile.external-secrets.io/managed": "true"]),
      secret("a/chart", annotations: ["meta.helm.sh/release-name": "app"]), secret("a/empty", [:]),
      secret("kube-system/cloud"), secret("a/sealed", owner: "SealedSecret"),
      secret("a/pull", type: "kubernetes.io/dockerconfigjson"), reflected("b/tls", from: "a/tls"),
    ])
    #expect(plan.items.map(\.path) == ["a/pull", "a/sealed"])
    #expect(plan.omissions.count == 10)
    #expect(plan.omissions.last?.name.description == "kube-system/cloud")
    #expect(plan.omissions.last?.reason == "needed before Coffer runs (-from=kube-system includes them)")
  }

  @Test func peopleChoose() throws {
    let objects = [
      secret("kube-system/cloud"), secret("a/chart", annotations: ["meta.helm.sh/release-name": "app"]), secret("a/db"),
      secret("b/db", ["password": "other"]), secret("b/x"),
    ]
    let system = try SecretMigration(objects) { $0.selection.namespaces = ["kube-system"] }
    #expect(system.items.map(\.path) == ["kube-system/cloud"])
    let plan = try SecretMigration(objects) {
      $0.selection.includesHelm = true
      $0.selection.omitted = ["b/db"]
    }
    #expect(plan.items.map(\.path) == ["a/chart", "a/db", "b/x"])
    let others = try SecretMigration(objects) { $0.selection.omitted = ["b"] }
    #expect(others.items.map(\.path) == ["a/db"])
  }

  // MARK: Git

  @Test func valuesInGitAreDue() throws {
    var sealed = secret("a/stripe")
    sealed["apiVersion"] = "bitnami.com/v1alpha1"
    sealed["kind"] = "SealedSecret"
    var lost = sealed
    lost.metadata["name"] = "lost"
    let plan = try SecretMigration([
      secret("a/stripe", ["key": "1"]), sealed, lost, secret("a/db", ["key": "2"], owner: "SealedSecret"),
      // The same value, although nothing says that it is a copy.
      secret("b/db", ["key": "2"]),
      secret("b/flux", ["key": "3"], labels: ["kustomize.toolkit.fluxcd.io/name": "apps"]),
      secret("b/argo", ["key": "4"], annotations: ["argocd.argoproj.io/tracking-id": "shop:/Secret:b/argo"]),
      secret("b/new", ["key": "5"]),
    ])
    #expect(plan.items.filter { $0.exposure != nil }.map(\.path) == ["a/db", "a/stripe", "b/argo", "b/db", "b/flux"])
    #expect(plan.omissions.map(\.name.name) == ["lost"])
  }

  // MARK: Input

  @Test func badObjectsAreErrors() throws {
    for name in ["../db", "a/..", "a/D", "a/d b", "a/-"] {
      #expect(throws: ClusterSecret.Invalid.self) { try SecretMigration([secret(name)]) }
    }
    for key in ["a/b", "..", "a\"b", "a b", "{{"] {
      #expect(throws: ClusterSecret.Invalid.self) { try SecretMigration([secret("a/b", [key: "x"])]) }
    }
    var broken = secret("a/db")
    broken["data"] = ["password": "correct horse?"]
    #expect { try SecretMigration([broken]) } throws: { !"\($0)".contains("horse") }
    #expect(throws: ClusterSecret.Invalid.self) {
      try SecretMigration([secret("a/db", ["password": "one"]), secret("a/db", ["password": "two"])])
    }
  }

  @Test func exportsAreYAMLOrJSON() throws {
    let yaml = """
      apiVersion: v1
      kind: List
      items:
      - apiVersion: v1
        kind: Secret
        metadata:
          {name: db, namespace: shop, managedFields: [{manager: a, fieldsV1: {f:data: {.: {}, f:password: {}}}}]}
        data: {password: b25l}
      ---
      apiVersion: v1
      kind: Secret
      metadata: {name: other}
      stringData: {password: one}
      """
    var exported = ExportedObjects()
    try exported.add(Array(yaml.utf8), from: "a.yaml") { bytes, _ in bytes }
    try exported.add(Array(JSONText(.object(secret("shop/json").json)).bytes), from: "a.json") { bytes, _ in bytes }
    #expect(exported.objects.map(\.name.description) == ["shop/db", "default/other", "shop/json"])
    #expect(try SecretMigration(exported.objects).items.count == 3)
    for (text, place) in [("a: 1\n---\npassword: hunter2: x", "line 3"), ("{\"password\": \"hunter2\"", "line 1")] {
      #expect { try exported.add(Array(text.utf8), from: "file") { bytes, _ in bytes } } throws: {
        "\($0)".contains("file, \(place)") && !"\($0)".contains("hunter2")
      }
    }
  }

  @Test(arguments: [
    ("metadata: {name: db, namespace: 2024}", "not a text"), ("metadata: {name: db, namespace: no}", "not a text"),
    ("metadata: {name: db}\nstringdata: {b: x}", "unknown field"),
  ])
  func refusesSecretsThatTheAPIServerWouldRefuse(lines: String, cause: String) {
    var exported = ExportedObjects()
    let file = Array("apiVersion: v1\nkind: Secret\ndata: {a: eA==}\n\(lines)".utf8)
    #expect { try exported.add(file, from: "file") { bytes, _ in bytes } } throws: { "\($0)".contains(cause) }
  }
}
