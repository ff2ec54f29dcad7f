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
    var contents = try template?.render(data) ?? SecretContents(data, copying: object, except: TrackingNames.contains)
    contents.inputs = data
    return contents
  }

  /// Without generated values that exist only in the Secret, because each read gives other ones.
  func inputs(_ sources: SourceReader.Result) -> RenderingInputs {
    var inputs = RenderingInputs(
      values: sources.steady.filter { !sources.irreplaceable.contains($0.key) }.mapValues(\.bytes),
      settings: [JSONText(sorting: object.spec["target"]?["template"] ?? .null).string] + (template?.allTexts ?? []),
      of: object)
    inputs.counters = StringSet(sources.steady.keys.filter { sources.steady[$0] != sources.data[$0] })
    return inputs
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
    let secret = ObjectName(namespace: resource.name.namespace, name: resource.target.name)
    var inputs = inputs(sources)
    // A generated value with a key of its own can be edited there, and its hash must follow.
    for (name, value) in contents.inputs where sources.irreplaceable.contains(name) {
      if contents.data.values.contains(value) { inputs.generated[name] = value.bytes }
    }
    let result = try StableRendering(annotation: annotation, of: secret, inputs, key: key, attempt)
      .stabilized(contents.parts, sources: contents.sources, history) {
        SecretContents(data: $0.secretData, labels: $0.labels, annotations: $0.annotations).parts
      }
    guard let record = result.record else { return contents }
    var stable = contents
    stable.parts = result.values
    stable.annotations[annotation] = record
    return stable
  }
}

extension SecretContents {
  /// The data, labels and annotations in one map.
  fileprivate var parts: StableRendering.Values {
    get {
      var parts = data.mapValues(\.bytes)
      for (name, text) in labels { parts[Self.part(name, of: .labels)] = Array(text.utf8) }
      for (name, text) in annotations { parts[Self.part(name, of: .annotations)] = Array(text.utf8) }
      return parts
    }
    set {
      func text(_ target: SecretTemplate.Target, _ name: String) -> String? {
        newValue[Self.part(name, of: target)].map { String(decoding: $0, as: UTF8.self) }
      }
      for name in Array(data.keys) { data[name] = newValue[name].map { SecretBytes(copying: $0) } }
      for name in Array(labels.keys) { labels[name] = text(.labels, name) }
      for name in Array(annotations.keys) { annotations[name] = text(.annotations, name) }
    }
  }
}
