import JSONText
import KubernetesClient
import Primitives
import Testing

@testable import MigrationCommands

@Suite struct WorkloadPatchTests {
  private func workload(_ pod: JSONValue, kind: String = "Deployment") -> KubernetesObject {
    let template: JSONValue = ["metadata": [:], "spec": pod]
    return KubernetesObject([
      "apiVersion": "apps/v1", "kind": .string(kind), "metadata": ["name": "web", "namespace": "shop"],
      "spec": kind == "CronJob" ? ["jobTemplate": ["spec": ["template": template]]] : ["template": template],
    ])
  }

  private func pod(mount: JSONObject = [:], volume: JSONObject = [:], container more: JSONObject = [:]) -> JSONValue {
    var mount = mount
    mount["name"] = "tls"
    mount["mountPath"] = "/etc/tls"
    var source = volume
    source["secretName"] = "tls"
    var container: JSONObject = [
      "name": "app", "volumeMounts": [["name": "data", "mountPath": "/data"], .object(mount)],
    ]
    for member in more.members { container[member.name] = member.value }
    return [
      "serviceAccountName": "billing", "containers": [.object(container)],
      "volumes": [["name": "data", "emptyDir": [:]], ["name": "tls", "secret": .object(source)]],
    ]
  }

  private let certificate = secret("shop/tls", ["tls.crt": "public", "tls.key": "private"])

  private func patches(_ objects: [KubernetesObject]) throws -> WorkloadPatches {
    let migration = try SecretMigration([certificate])
    return WorkloadPatches(migration.items, objects, role: "") { "secret/data/" + $0.path }
  }

  @Test func filesKeepTheirPlace() throws {
    let result = try patches([workload(pod())])
    #expect(result.omissions.isEmpty)
    let template = try #require(result.patches.first?.json["spec"]?["template"])
    #expect(
      template["spec"] == [
        "volumes": [["name": "tls", "$patch": "delete"]],
        "containers": [["name": "app", "volumeMounts": [["mountPath": "/etc/tls", "$patch": "delete"]]]],
      ])
    let annotations = template["metadata"]?["annotations"]
    #expect(annotations?["vault.hashicorp.com/role"] == "billing")
    #expect(annotations?["vault.hashicorp.com/agent-inject-file-secret-2"] == "tls.key")
    #expect(annotations?["vault.hashicorp.com/secret-volume-path-secret-2"] == "/etc/tls")
    #expect(
      annotations?["vault.hashicorp.com/agent-inject-template-secret-2"]
        == "{{ with secret \"secret/data/shop/tls\" }}{{ index .Data.data \"tls.key\" }}{{ end }}")
  }

  @Test func chosenKeysAndCronJobs() throws {
    let volume: JSONObject = ["items": [["key": "tls.key", "path": "private/key.pem"]]]
    let result = try patches([workload(pod(volume: volume), kind: "CronJob")])
    let template = result.patches.first?.json["spec"]?["jobTemplate"]?["spec"]?["template"]
    let annotations = template?["metadata"]?["annotations"]
    #expect(annotations?["vault.hashicorp.com/agent-inject-file-secret-1"] == "private/key.pem")
    #expect(annotations?["vault.hashicorp.com/agent-inject-file-secret-2"] == nil)
  }

  @Test func otherUsesKeepTheSecret() throws {
    let ingress = KubernetesObject([
      "kind": "Ingress", "metadata": ["name": "web", "namespace": "shop"], "spec": ["tls": [["secretName": "tls"]]],
    ])
    let variable: JSONObject = [
      "env": [["name": "KEY", "valueFrom": ["secretKeyRef": ["name": "tls", "key": "tls.key"]]]]
    ]
    for objects in [
      [workload(pod()), ingress], [workload(pod(mount: ["subPath": "tls.key"]))], [workload(pod(container: variable))],
      [workload(pod(), kind: "Job")], [],
    ] {
      let result = try patches(objects)
      #expect(result.patches.isEmpty && result.omissions.map(\.name.name) == ["tls"])
    }
    var elsewhere = ingress
    elsewhere.metadata["namespace"] = "web"
    #expect(try patches([workload(pod()), elsewhere]).omissions.isEmpty)
  }
}
