internal import Primitives

/// The template of ExternalSecret and PushSecret.
extension ExternalSecretsDefinitions {
  static func template(_ version: Version) -> Schema {
    let target = Schema.text("What the text becomes: Data, Annotations or Labels.").default("Data")
    let source = Schema.object(
      "",
      [
        "name": objectName.described("The name of the object.").required,
        "items": Schema.list(
          .object(
            "",
            [
              "key": secretKey.described("The key with the template.").required,
              "templateAs": .text("Values: it renders the value of this key. KeysAndValues: a YAML map.").default(
                "Values"
              ).oneOf("Values", "KeysAndValues"),
            ]), "The keys to use."
        ).required,
      ])
    return .object(
      "Renders the Secret.",
      [
        "type": .text("The Secret's type; Opaque if empty."),
        "engineVersion": .text("The version of the template language.").default("v2").oneOf("v2"),
        "mergePolicy": .text("Whether values without a template are kept.").default("Replace")
          .oneOf("Replace", "Merge"),
        "metadata": metadata.described("Labels, annotations and finalizers of the Secret.").adding([
          "finalizers": .texts("Finalizers to set.")
        ]),
        "data": .map(.text(), "Templates by key of the Secret."),
        "templateFrom": .list(
          .object(
            "",
            [
              "configMap": source.described("Templates from a ConfigMap."),
              "secret": source.described("Templates from a Secret."),
              "literal": .text("A template that renders a YAML map."),
              "target": version == .v1 ? target : target.oneOf("Data", "Annotations", "Labels"),
              "valuesDecodingStrategy": decoding.described("How the rendered values are decoded."),
            ]), "Templates from other objects."),
      ])
  }
}
