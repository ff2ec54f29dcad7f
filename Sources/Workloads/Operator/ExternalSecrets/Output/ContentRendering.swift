internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import SecretMemory

/// Makes the contents of an ExternalSecret's Secret from its sources, so that they stay the same until an input
/// changes.
struct ContentRendering {
  private let resource: ExternalSecret
  private let object: KubernetesObject
  private let attempt: Attempt
  private let template: TemplateFiles?

  init(_ resource: ExternalSecret, _ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) {
    self.resource = resource
    self.object = object
    self.attempt = attempt
    template = try resource.target.template.map { (template) throws(Interruption) in
      try TemplateFiles(template, namespace: object.name.namespace, attempt)
    }
  }

  func render(_ data: SecretData) throws(Interruption) -> SecretContents {
    try template?.render(data) ?? SecretContents(data, copying: object, except: TrackingNames.contains)
  }

  /// Gives the parts of new contents that differ at each rendering the values that the Secret has. See
  /// `StableRendering`.
  func stabilized(
    _ contents: SecretContents, of sources: SourceReader.Result, _ history: StableRendering.History,
    key: ContentDigestKey
  ) throws(Interruption) -> SecretContents {
    guard template != nil || sources.steady != sources.data else { return contents }
    // Each resource has its own, because several can merge into one Secret.
    let annotation = "rendered.coffer.dev/" + DataHash.digest(resource.name.name).prefix(16)
    let inputs = StableRendering.Inputs(
      values: sources.steady.filter { !sources.irreplaceable.contains($0.key) }.mapValues(\.bytes),
      settings: [JSONText(sorting: object.spec["target"]?["template"] ?? .null).string] + (template?.allTexts ?? []))
    let secret = ObjectName(namespace: resource.name.namespace, name: resource.target.name)
    let result = try StableRendering(annotation: annotation, of: secret, key: key, attempt).stabilized(
      contents.parts, inputs, history,
      values: { SecretContents(data: $0.secretData, labels: $0.labels, annotations: $0.annotations).parts }
    ) { () throws(Interruption) in
      // The contents can have generated values of the Secret, which are not those of the sources.
      let first = sources.irreplaceable.isEmpty ? contents : try render(sources.data)
      let second =
        if let template { template.renderAtAnotherTime(sources.steady) } else { try render(sources.steady) }
      return StableRendering.differences(first.parts, second?.parts ?? [:])
    }
    guard let record = result.record else { return contents }
    var stable = contents
    stable.parts = result.values
    stable.annotations[annotation] = record
    return stable
  }
}

extension SecretContents {
  /// The data, labels and annotations in one map. No key of the data has the colon of a compound key.
  fileprivate var parts: StableRendering.Values {
    get {
      var parts = data.mapValues(\.bytes)
      for (name, text) in labels { parts[CompoundKey.of(["label", name])] = Array(text.utf8) }
      for (name, text) in annotations { parts[CompoundKey.of(["annotation", name])] = Array(text.utf8) }
      return parts
    }
    set {
      func text(_ kind: String, _ name: String) -> String? {
        newValue[CompoundKey.of([kind, name])].map { String(decoding: $0, as: UTF8.self) }
      }
      for name in Array(data.keys) { data[name] = newValue[name].map { SecretBytes(copying: $0) } }
      for name in Array(labels.keys) { labels[name] = text("label", name) }
      for name in Array(annotations.keys) { annotations[name] = text("annotation", name) }
    }
  }
}
