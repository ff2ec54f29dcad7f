internal import GoTemplate
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import TemplateFunctions
internal import WorkloadAccess

/// Turns the data of a server into the data of a Secret: filters, templates and `_raw`.
struct Transformation {
  private static let buildError = "SecretDataBuilderError"
  private static let referenceError = "TransformationError"

  private let trace: TemplateTrace = TemplateTrace { .vaultSecretsOperator(clock: $0, random: $1) }
  private var templates: TemplateSet
  /// The Secret's keys with the names and texts of their templates.
  private var outputs: [(key: String, template: String, text: String)] = []
  private var filter: FieldFilter
  private let excludesRaw: Bool
  /// The settings and the texts of all templates, as JSON.
  private var sources: [String] = []

  /// - Parameter object: the resource. Unnamed templates are named after it.
  init(
    _ spec: JSONObject, of object: ObjectName, excludesRaw: Bool, attempt: Attempt
  ) throws(Interruption) {
    templates = TemplateSet(functions: trace.functions)
    filter = .all
    self.excludesRaw = excludesRaw || spec.flag("excludeRaw")
    sources = [JSONText(sorting: .object(spec)).string, String(excludesRaw)]
    var includes = spec.texts("includes")
    var excludes = spec.texts("excludes")
    for reference in spec.objects("transformationRefs") {
      let shared = try Self.shared(reference, namespace: object.namespace, attempt)
      do throws(TemplateError) { try add(shared, selected: reference.objects("templateRefs")) } catch {
        throw .failed(reason: Self.referenceError, "SecretTransformation \(shared.name): \(error)")
      }
      if let missing = missingTemplate(reference.objects("templateRefs"), in: shared) {
        throw .failed(
          reason: Self.referenceError, "SecretTransformation \(shared.name) has no template named \"\(missing)\"")
      }
      sources.append(JSONText(sorting: .object(shared.spec)).string)
      if !reference.flag("ignoreIncludes") { includes += shared.spec.texts("includes") }
      if !reference.flag("ignoreExcludes") { excludes += shared.spec.texts("excludes") }
    }
    filter = try FieldFilter(includes: includes, excludes: excludes)
    for (key, template) in Self.sorted(spec.object("templates")) {
      let name = template.text("name").isEmpty ? "\(object)/\(key)" : template.text("name")
      do throws(TemplateError) { try templates.parse(name, template.text("text")) } catch {
        throw .failed(reason: Self.buildError, "template \"\(key)\": \(error)")
      }
      outputs.removeAll { $0.key == key }
      outputs.append((key, name, template.text("text")))
    }
    var texts: StringMap<String> = [:]
    for (_, name, text) in outputs where texts.updateValue(text, forKey: name) ?? text != text {
      throw .failed(reason: Self.buildError, "two templates have the name \"\(name)\": rename one")
    }
  }

  private static func sorted(_ templates: JSONObject) -> [(String, JSONObject)] {
    templates.sorted.members.map { ($0.name, $0.value.objectValue ?? [:]) }
  }

  // MARK: Shared templates

  /// The specs of the SecretTransformations that a resource names, with null for each that is missing.
  static func sharedSpecs(of object: KubernetesObject, _ attempt: Attempt) -> [JSONValue] {
    object.spec.object("destination").object("transformation").objects("transformationRefs").map {
      attempt.object(.secretTransformation, name(in: $0, namespace: object.name.namespace))?["spec"] ?? .null
    }
  }

  private static func name(in reference: JSONObject, namespace: String) -> ObjectName {
    let own = reference.text("namespace")
    return ObjectName(namespace: own.isEmpty ? namespace : own, name: reference.text("name"))
  }

  private static func shared(
    _ reference: JSONObject, namespace: String, _ attempt: Attempt
  ) throws(Interruption) -> KubernetesObject {
    let name = Self.name(in: reference, namespace: namespace)
    guard let shared = attempt.object(.secretTransformation, name) else {
      throw .failed(reason: referenceError, "SecretTransformation.secrets.hashicorp.com \"\(name)\" not found")
    }
    return shared
  }

  private mutating func add(_ shared: KubernetesObject, selected: [JSONObject]) throws(TemplateError) {
    for source in shared.spec.objects("sourceTemplates").sorted(by: { $0.text("name") < $1.text("name") }) {
      try templates.parse(source.text("name"), source.text("text"))
    }
    for (key, template) in Self.sorted(shared.spec.object("templates")) {
      let name = template.text("name").isEmpty ? "\(shared.name)/\(key)" : template.text("name")
      try templates.parse(name, template.text("text"))
      if selected.isEmpty {
        outputs.append((key, name, template.text("text")))
      } else if let chosen = selected.first(where: { Self.selects($0, key, template) }) {
        let override = chosen.text("keyOverride")
        outputs.append((override.isEmpty ? key : override, name, template.text("text")))
      }
    }
  }

  private static func selects(_ reference: JSONObject, _ key: String, _ template: JSONObject) -> Bool {
    // The Vault Secrets Operator selects by the key alone.
    [key, template.text("name")].contains(reference.text("name"))
  }

  private func missingTemplate(_ selected: [JSONObject], in shared: KubernetesObject) -> String? {
    let templates = Self.sorted(shared.spec.object("templates"))
    return selected.first { reference in !templates.contains { Self.selects(reference, $0.0, $0.1) } }?.text("name")
  }

  /// Checks the templates and expressions of a SecretTransformation. Returns the error.
  static func problem(_ shared: KubernetesObject) -> String? {
    var transformation = Transformation()
    do throws(TemplateError) { try transformation.add(shared, selected: []) } catch { return error.description }
    do throws(Interruption) {
      _ = try FieldFilter(includes: shared.spec.texts("includes"), excludes: shared.spec.texts("excludes"))
    } catch { return error.description }
    return nil
  }

  private init() {
    templates = TemplateSet(functions: trace.functions)
    filter = .all
    excludesRaw = false
  }

  // MARK: Output

  /// The keys of the Secret that templates make.
  var templateKeys: [String] { outputs.map(\.key) }

  /// - Parameters:
  ///   - fields: the secret's own fields.
  ///   - raw: the value of `_raw`.
  ///   - metadata: what templates see as `.Metadata`.
  func contents(
    fields: JSONObject, raw: JSONValue, metadata: JSONObject, of object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> StringMap<[UInt8]> {
    try render(fields: fields, raw: raw, metadata: metadata, of: object, attempt).contents
  }

  private func render(
    fields: JSONObject, raw: JSONValue, metadata: JSONObject, of object: KubernetesObject, _ attempt: Attempt
  ) throws(Interruption) -> (contents: StringMap<[UInt8]>, sources: StringMap<KeySource>) {
    var contents: StringMap<[UInt8]> = [:]
    var keySources: StringMap<KeySource> = excludesRaw ? [:] : ["_raw": KeySource(copying: fields.names)]
    if !excludesRaw {
      guard fields["_raw"] == nil else {
        throw .failed(
          reason: Self.buildError,
          "the secret has a field \"_raw\", which is the name of the whole secret; set transformation.excludeRaw")
      }
      contents["_raw"] = JSONText(sorting: raw).bytes
    }
    for field in fields.members where try filter.admits(field.name) {
      contents[field.name] = SecretFields.bytes(field.value)
    }
    guard !outputs.isEmpty else { return (contents, keySources) }
    let secrets = Self.map(fields)
    let context = Self.context(metadata, object).mapValues(Self.map)
    let data = TemplateValue.map(context.merging(["Secrets": secrets]) { $1 }.mapValues { TemplateValue.map($0) })
    var budget = TemplateBudget()
    var missing = MissingValues()
    for (key, template, text) in outputs {
      trace.begin(reading: [secrets] + Array(context.values))
      do throws(TemplateError) {
        contents[key] = try templates.render(template, data, within: &budget) { missing.add($0, of: key) }.bytes
      } catch { throw .failed(reason: Self.buildError, "template \"\(key)\": \(error)") }
      let reads = secrets.reads + context.flatMap { part in part.value.reads.map { CompoundKey.of([part.key, $0]) } }
      keySources[key] = KeySource(
        name: key, text: text, others: sources, reads: reads, usesClock: trace.usesClock, usesChance: trace.usesChance)
    }
    try missing.check(contents, against: Destination(object).name, reason: Self.buildError, attempt)
    return (contents, keySources)
  }

  /// What templates get beside `.Secrets`.
  private static func context(_ metadata: JSONObject, _ object: KubernetesObject) -> StringMap<JSONObject> {
    func json(_ texts: StringMap<String>) -> JSONObject {
      JSONObject(texts.map { ($0.key, JSONValue.string($0.value)) })
    }
    return ["Metadata": metadata, "Labels": json(object.labels), "Annotations": json(annotations(of: object))]
  }

  private static func annotations(of object: KubernetesObject) -> StringMap<String> {
    object.annotations.filter { !ObjectChange.bookkeeping.contains($0.key) && $0.key != RolloutRestart.annotation }
  }

  private static func map(_ object: JSONObject) -> TemplateMap {
    let entries = object.members.map { ($0.name, TemplateValue($0.value, numbers: .text)) }
    return TemplateMap(StringMap(entries, uniquingKeysWith: { $1 }))
  }

  /// Like `contents`, for a secret that each read returns again. Keys that differ at each rendering keep the values
  /// that the Secret has.
  func stableContents(
    fields: JSONObject, raw: JSONValue, metadata: JSONObject, for resource: SyncedResource,
    _ history: StableRendering.History
  ) throws(Interruption) -> StableRendering.Result {
    let object = resource.object
    let attempt = resource.attempt
    let rendered = try render(fields: fields, raw: raw, metadata: metadata, of: object, attempt)
    if outputs.isEmpty, !SecretValue.hasCounter(fields) {
      return StableRendering.Result(values: rendered.contents, record: nil)
    }
    let rendering = StableRendering(
      annotation: VaultResources.renderingAnnotation, of: Destination(object).name,
      inputs(fields: fields, metadata: metadata, of: object), key: resource.settings.digestKey, attempt)
    return try rendering.stabilized(
      rendered.contents, sources: rendered.sources, history, values: \.decodedData)
  }

  private func inputs(fields: JSONObject, metadata: JSONObject, of object: KubernetesObject) -> RenderingInputs {
    let texts: [(name: String, text: String)] = [
      ("Metadata", JSONText(sorting: .object(metadata)).string), ("Labels", CompoundKey.of(map: object.labels)),
      ("Annotations", CompoundKey.of(map: Self.annotations(of: object))),
    ]
    // A new version with equal values is no new input for a template that does not name it.
    let used = texts.filter { part in sources.contains { $0.contains(part.name) } }
    let values = SecretValue.steady(fields).members.map { ($0.name, SecretFields.bytes($0.value)) }
    var inputs = RenderingInputs(
      values: StringMap(values, uniquingKeysWith: { $1 }), settings: sources + used.map(\.text), of: object)
    if SecretValue.hasCounter(fields) { inputs.counters = ["ttl"] }
    for (name, part) in Self.context(metadata, object) {
      for member in part.members {
        inputs.context[CompoundKey.of([name, member.name])] = SecretFields.bytes(member.value)
      }
    }
    return inputs
  }

  /// The fields of the secret that the templates always need.
  /// - Throws: if a template needs something that none gets.
  func requiredFields() throws(Interruption) -> [String] {
    var names: [String] = []
    for (key, template, _) in outputs {
      for field in templates.requiredFields(of: template) {
        guard let root = field.first, ["Secrets", "Metadata", "Annotations", "Labels"].contains(root) else {
          throw .failed(
            reason: Self.buildError,
            "template \"\(key)\": .\(field.joined(separator: ".")) does not exist: "
              + "templates get .Secrets, .Metadata, .Annotations and .Labels")
        }
        if root == "Secrets", field.count > 1, !names.contains(field[1]) { names.append(field[1]) }
      }
    }
    return names
  }
}
