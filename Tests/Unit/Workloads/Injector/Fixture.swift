import JSONText
import Primitives
import Testing

@testable import Injector

/// A pod with one container, `app`, which mounts the token of its ServiceAccount.
let plainPod = #"""
  {"kind": "Pod", "metadata": {"name": "web", "labels": {"app": "web"}},
   "spec": {"serviceAccountName": "shop", "volumes": [{"name": "account", "projected": {}}], "containers": [
    {"name": "app", "image": "example.com/app:1",
     "volumeMounts": [{"name": "account", "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"}]}]}}
  """#

func value(_ text: String) throws -> JSONValue { try JSONParser.parse(text) }

var defaultSettings: InjectorSettings {
  var settings = InjectorSettings(image: "example.com/coffer:1")
  settings.address = "https://coffer.example.com:8200"
  return settings
}

/// The annotations, with their common prefix, on an object or on a pod template.
func annotated(_ object: String, _ annotations: KeyValuePairs<String, String>) throws -> JSONObject {
  var object = try #require(try value(object).objectValue)
  var metadata = object["metadata"]?.objectValue ?? [:]
  metadata["annotations"] = .object(
    JSONObject(annotations.map { ("vault.hashicorp.com/" + $0.key, .string($0.value)) }))
  object["metadata"] = .object(metadata)
  return object
}

func review(_ object: JSONValue, namespace: String = "shop") throws -> AdmissionReview {
  let review: JSONObject = [
    "apiVersion": "admission.k8s.io/v1",
    "request": ["uid": "u", "namespace": .string(namespace), "operation": "CREATE", "object": object],
  ]
  return try AdmissionReview(JSONText(review).bytes)
}

/// What the API server makes of a response: the changed object, or the text of the refusal.
func outcome(of result: ReviewResult, for object: JSONValue) throws -> Result<JSONValue, InjectionError> {
  let response = try #require(try result.response.parsed()["response"])
  if response["allowed"] != true {
    return .failure(InjectionError(response["status"]?["message"]?.stringValue ?? ""))
  }
  guard let patch = response["patch"]?.stringValue else { return .success(object) }
  return .success(try JSONPatch(try JSONParser.parse(try Base64.decode(patch))).applied(to: object))
}

/// A pod after the webhook has changed it.
struct InjectedPod {
  let json: JSONValue

  init(
    _ annotations: KeyValuePairs<String, String>, pod: String = plainPod, settings: InjectorSettings = defaultSettings,
    native: Bool = false
  ) throws {
    let object = JSONValue.object(try annotated(pod, annotations))
    let result = Injector(settings).reviewPod(try review(object), supportsNativeSidecars: native)
    json = try outcome(of: result, for: object).get()
  }

  func names(_ list: String) -> [String] {
    json["spec"]?[list]?.arrayValue?.compactMap { $0["name"]?.stringValue } ?? []
  }

  func container(_ name: String) -> JSONValue? {
    let all = ["containers", "initContainers"].flatMap { json["spec"]?[$0]?.arrayValue ?? [] }
    return all.first { $0["name"]?.stringValue == name }
  }

  func variable(_ name: String, of container: String = "vault-agent") -> String? {
    self.container(container)?["env"]?.arrayValue?.first { $0["name"]?.stringValue == name }?["value"]?.stringValue
  }

  func configuration(_ container: String = "vault-agent") throws -> JSONValue {
    try JSONParser.parse(try Base64.decode(try #require(variable("VAULT_CONFIG", of: container))))
  }

  func mounts(_ container: String) -> [String] {
    (self.container(container)?["volumeMounts"]?.arrayValue ?? []).compactMap { $0["mountPath"]?.stringValue }
  }
}

func refusal(_ annotations: KeyValuePairs<String, String>, pod: String = plainPod) throws -> String? {
  do {
    _ = try InjectedPod(annotations, pod: pod)
    return nil
  } catch let error as InjectionError { return error.description }
}
