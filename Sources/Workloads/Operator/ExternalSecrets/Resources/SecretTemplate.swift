internal import JSONText
package import Primitives

/// `spec.target.template` of an ExternalSecret, and `spec.template` of a PushSecret.
package struct SecretTemplate: Sendable, Equatable {
  package enum MergePolicy: String, Sendable, CaseIterable { case replace = "Replace", merge = "Merge" }
  package enum Target: String, Sendable, CaseIterable {
    case data = "Data", labels = "Labels", annotations = "Annotations"
  }

  package let type: String?
  package let mergePolicy: MergePolicy
  package let data: StringMap<String>
  package let labels: StringMap<String>
  package let annotations: StringMap<String>
  package let finalizers: [String]
  package let sources: [Source]

  /// An entry of `templateFrom`.
  package struct Source: Sendable, Equatable {
    package enum Text: Sendable, Equatable {
      case literal(String)
      case object(isSecret: Bool, name: String, items: [Item])
    }
    package struct Item: Sendable, Equatable {
      package let key: String
      /// The rendered text is a YAML document of keys and values. Otherwise it is the value of this key.
      package let isDocument: Bool
    }

    package let text: Text
    package let target: Target
    package let decoding: ValueRules.Decoding
  }

  /// Whether the Secret has only what the template gives. Without any template, it has all that was read.
  package var replacesData: Bool { mergePolicy == .replace && !(data.isEmpty && sources.isEmpty) }

  init(_ fields: JSONObject) throws(SyncFailure) {
    type = fields.text("type")
    mergePolicy = try fields.choice("mergePolicy", default: .replace)
    data = fields.textMap("data")
    let metadata = fields.object("metadata") ?? [:]
    labels = metadata.textMap("labels")
    annotations = metadata.textMap("annotations")
    finalizers = metadata.texts("finalizers")
    var sources: [Source] = []
    for source in fields.objects("templateFrom") { sources.append(try Source(source)) }
    self.sources = sources
  }
}

extension SecretTemplate.Source {
  fileprivate init(_ fields: JSONObject) throws(SyncFailure) {
    if let literal = fields["literal"]?.stringValue {
      text = .literal(literal)
    } else if let object = fields.object("configMap") ?? fields.object("secret"), let name = object.text("name") {
      text = .object(
        isSecret: fields.object("configMap") == nil, name: name,
        items: object.objects("items").map {
          Item(key: $0.text("key") ?? "", isDocument: $0.text("templateAs") == "KeysAndValues")
        })
    } else {
      throw SyncFailure(.writing, "each entry of templateFrom needs configMap, secret or literal")
    }
    let name = fields.text("target")?.lowercased()
    let known = SecretTemplate.Target.allCases.first { $0.rawValue.lowercased() == name }
    target = if let known { known } else { try fields.choice("target", default: .data) }
    decoding = try fields.choice("valuesDecodingStrategy", default: .none)
  }
}
