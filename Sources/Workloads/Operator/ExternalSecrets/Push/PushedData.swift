internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// Collects what a PushSecret writes.
struct PushedData {
  let push: PushSecret
  let attempt: Attempt
  let resolver: StoreResolver
  /// Set by `read`, if a server has made the data.
  private(set) var credential: CurrentCredential?

  /// Set by `read`, if the template gives another result each time.
  private(set) var varyingInputs: RenderingInputs?

  init(push: PushSecret, attempt: Attempt, resolver: StoreResolver) {
    self.push = push
    self.attempt = attempt
    self.resolver = resolver
  }

  mutating func read(for object: KubernetesObject) throws(Interruption) -> SecretData {
    let data = try source()
    guard let template = push.template else { return data }
    let files = try TemplateFiles(template, namespace: push.name.namespace, attempt)
    let rendered = try files.render(data)
    if let message = rendered.missing.message { throw .failed(.writing, message) }
    let inputs = RenderingInputs(
      values: data.mapValues(\.bytes), settings: [JSONText(sorting: .object(object.spec)).string] + files.allTexts,
      of: object)
    if !push.generatesData, rendered.data.keys.contains(where: { rendered.sources[$0]?.varies(with: inputs) == true }) {
      varyingInputs = inputs
    }
    // Here, templates add to the data of the Secret.
    return data.merging(rendered.data) { $1 }
  }

  private mutating func source() throws(Interruption) -> SecretData {
    let namespace = push.name.namespace
    switch push.source {
    case .secret(let name):
      guard let secret = try attempt.get(.secret, ObjectName(namespace: namespace, name: name)) else {
        throw .failed(.reading, "the Secret \"\(name)\" does not exist in the namespace \(namespace)")
      }
      return secret.secretData
    case .secrets(let selector):
      let found = try attempt.list(.secret, namespace: namespace, selector: selector.text)
        .filter { selector.matches($0.labels) }.sorted { $0.name.name < $1.name.name }
      if found.isEmpty {
        throw .failed(.reading, "no Secret in the namespace \(namespace) has the labels of the selector")
      }
      var data = SecretData()
      for secret in found {
        // Whichever came last would win, and each sync could write another version.
        for key in secret.secretData.keys where data[key] != nil {
          throw .failed(.reading, "two of the selected Secrets have the key \"\(key)\"")
        }
        data.merge(secret.secretData) { $1 }
      }
      return data
    case .generator(let reference):
      let made = try GeneratorReader(attempt: attempt, resolver: resolver).read(reference, namespace: namespace)
      credential = made.credential
      return made.data
    }
  }
}
