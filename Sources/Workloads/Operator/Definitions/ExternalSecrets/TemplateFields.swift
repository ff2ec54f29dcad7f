internal import Primitives

/// The template of ExternalSecret and PushSecret.
extension ExternalSecretsDefinitions {
  static func template(_ version: Version) -> Schema {
    let target = Schema.text("What the text becomes: Data, Annotations or Labels.").standard("Data")
    let source = Schema.object(
      "",
      [
        "name": objectName.required,
        "items": Schema.list(
          .object(
            "",
            [
              "key": secretKey.required, "templateAs": .text().standard("Values").oneOf("Values", "KeysAndValues"),
            ])
        ).required,
      ])
    return .object(
      "Renders the Secret.",
      [
        "type": .text("The Secret's type; Opaque if empty."),
        "engineVersion": .text().standard("v2").oneOf("v2"),
        "mergePolicy": .text("Whether values without a template are kept.").standard("Replace")
          .oneOf("Replace", "Merge"),
        "metadata": metadata.adding(["finalizers": .texts()]),
        "data": .map(.text(), "Templates by key of the Secret."),
        "templateFrom": .list(
          .object(
            "",
            [
              "configMap": source, "secret": source, "literal": .text(),
              "target": version == .v1 ? target : target.oneOf("Data", "Annotations", "Labels"),
              "valuesDecodingStrategy": decoding,
            ]), "Templates from other objects."),
      ])
  }
}
