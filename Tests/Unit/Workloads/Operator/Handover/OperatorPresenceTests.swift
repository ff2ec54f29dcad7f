import Handover
import JSONText
import KubernetesClient
import Primitives
import ResourceDefinitions
import Testing

@Suite struct OperatorPresenceTests {
  private static let calendar = Timestamp(seconds: 1_800_000_000)
  private static let chart: StringMap<String> = ["app.kubernetes.io/name": "vault-secrets-operator"]

  private var presence = OperatorPresence(.vso)

  init() {
    for scope in presence.scopes {
      #expect(presence.state(now: Timestamp(seconds: 0)) == .unknown)
      presence.observe(scope, .replaced([]), now: Timestamp(seconds: 0), calendar: Self.calendar)
    }
  }

  private mutating func report(_ scope: Int, _ object: KubernetesObject, at second: Int64 = 0) {
    presence.observe(presence.scopes[scope], .changed(object), now: Timestamp(seconds: second), calendar: Self.calendar)
  }

  private func runs(at second: Int64 = 0) -> Bool? {
    let state = presence.state(now: Timestamp(seconds: second))
    return state == .unknown ? nil : state.isPresent
  }

  private func pod(_ labels: StringMap<String>, command: String = "", phase: String = "Running") -> KubernetesObject {
    var pod = KubernetesObject(.pod, ObjectName(namespace: "vso", name: "a"))
    pod.labels = labels
    pod["spec"] = ["containers": [["command": [.string(command)]]]]
    pod["status"] = ["phase": .string(phase)]
    return pod
  }

  private func lease(age: Int64, holder: String = "a") -> KubernetesObject {
    var lease = KubernetesObject(.lease, ObjectName(namespace: "vso", name: ResourceFamily.vso.leaseName))
    let time = Self.calendar - .seconds(age)
    lease["spec"] = ["holderIdentity": .string(holder), "leaseDurationSeconds": 15, "renewTime": .string(time.rfc3339)]
    return lease
  }

  @Test(arguments: ["Failed", "Succeeded"]) mutating func aPodCountsUntilItHasEnded(phase: String) {
    report(0, pod(Self.chart, phase: "Pending"))
    #expect(runs() == true)
    report(0, pod(Self.chart, phase: phase))
    #expect(runs() == false)
  }

  @Test mutating func theExternalSecretsOperatorMayReplaceItsPod() {
    presence = OperatorPresence(.eso)
    report(1, pod([:]))
    report(2, lease(age: 7200))
    report(0, pod(["app.kubernetes.io/name": "external-secrets"]))
    report(0, pod(["app.kubernetes.io/name": "external-secrets"], phase: "Succeeded"), at: 10)
    #expect(runs(at: 12) == true && runs(at: 13) == false)
  }

  @Test mutating func onlyPodsOfTheControllerCount() {
    report(0, pod(Self.chart.merging(["app.kubernetes.io/component": "csi-driver"]) { $1 }))
    report(1, pod(["control-plane": "controller-manager"], command: "/manager"))
    #expect(runs() == false)
    report(1, pod(["control-plane": "controller-manager"], command: "/vault-secrets-operator"))
    #expect(runs() == true)
  }

  @Test mutating func aLeaseCountsWhileItIsRenewedByAnyClock() {
    report(2, lease(age: 7200))
    #expect(runs() == false)
    report(2, lease(age: 7198), at: 2)
    #expect(runs(at: 16) == true)
    // A new list repeats what is known.
    report(2, lease(age: 7198), at: 16)
    #expect(runs(at: 17) == false)
  }

  @Test mutating func aLeaseEndsWhenItIsGivenBack() {
    report(2, lease(age: 1))
    #expect(runs() == true)
    report(2, lease(age: 0, holder: ""))
    #expect(runs() == false)
  }

  @Test(arguments: [
    ("ghcr.io/external-secrets/external-secrets:v2.9.0", "--concurrent=1", true),
    ("mirror:5000/external-secrets@sha256:00", "", true),
    ("ghcr.io/external-secrets/external-secrets:v2", "webhook", false),
    ("ghcr.io/external-secrets/external-secrets:v2", "certcontroller", false),
    ("ghcr.io/external-secrets/bitwarden-sdk-server:v1", "", false),
  ])
  mutating func aRenamedControllerIsKnownByItsImage(image: String, argument: String, counts: Bool) {
    presence = OperatorPresence(.eso)
    var renamed = pod(["app.kubernetes.io/name": "eso"])
    renamed["spec"] = ["containers": [["image": .string(image), "args": [.string(argument)]]]]
    report(0, pod([:]))
    report(1, renamed)
    report(2, lease(age: 7200))
    #expect(runs() == counts)
  }

  @Test mutating func aPodTellsWhetherItIsReadyAndWhatTheLastHandoverWas() {
    var pod = pod(Self.chart)
    pod.annotations = ["coffer.dev/handover": "given-back"]
    report(0, pod)
    #expect(presence.state(now: Timestamp(seconds: 0)) == .notReady(pod: pod.name, after: .givenBack))
    pod["status"] = ["conditions": [["type": "Ready", "status": "True"]]]
    report(0, pod)
    #expect(presence.state(now: Timestamp(seconds: 0)) == .ready(after: .givenBack))
  }
}
