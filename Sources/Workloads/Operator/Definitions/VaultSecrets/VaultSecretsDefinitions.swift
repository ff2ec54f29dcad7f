internal import KubernetesClient
internal import Primitives

/// The resources of the Vault Secrets Operator.
enum VaultSecretsDefinitions {
  static let all: [ResourceDefinition] = [
    define(.vaultConnection, connection, [health, ready, .age]),
    define(.vaultAuth, auth, [health, ready, .age]),
    define(.vaultAuthGlobal, authGlobal, []),
    define(.vaultStaticSecret, staticSecret, [synced, health, ready, .age]),
    define(.vaultDynamicSecret, dynamicSecret, [synced, health, ready, .age]),
    define(.vaultPKISecret, pkiSecret, [synced, health, ready, .age]),
    define(.secretTransformation, transformation, [health, ready, .age]),
    // Coffer does not serve these. Manifests that contain them apply nevertheless.
    define(.vso("CSISecrets", "csisecrets"), unserved, []),
    define(.vso("HCPAuth", "hcpauths"), unserved, []),
    define(.vso("HCPVaultSecretsApp", "hcpvaultsecretsapps"), unserved, []),
  ]

  /// The original has none. They are for clusters with both families, where two kinds are called VaultDynamicSecret.
  static let shortNames: [ResourceType: String] = [
    .vaultConnection: "vconn", .vaultAuth: "vauth", .vaultAuthGlobal: "vauthglobal", .vaultStaticSecret: "vss",
    .vaultDynamicSecret: "vds", .vaultPKISecret: "vps", .secretTransformation: "vtransform",
  ]

  private static let synced = ResourceDefinition.Column.condition("Synced", "SecretSynced")
  private static let health = ResourceDefinition.Column.condition("Healthy", "Healthy")
  private static let ready = ResourceDefinition.Column.condition("Ready", "Ready")

  private static func define(
    _ type: ResourceType, _ fields: Schema, _ columns: [ResourceDefinition.Column]
  ) -> ResourceDefinition {
    ResourceDefinition(
      type: type, categories: ["vault-secrets"],
      versions: [ResourceDefinition.Version(name: type.version, fields: fields, columns: columns)])
  }

  private static let unserved = Schema.resource(
    "Coffer does not serve this kind.", spec: .anyObject(), status: .anyObject())

  // MARK: Shared types

  /// One number with one unit.
  static func duration(_ description: String) -> Schema {
    .text(description).pattern(#"^([0-9]+(\.[0-9]+)?(s|m|h))$"#)
  }

  static let conditions = Schema.list(
    .object(
      "",
      [
        "type": .text("What the condition is about, such as Ready.").required.length(1...316),
        "status": .text("Whether it holds.").required.oneOf("True", "False", "Unknown"),
        "reason": .text("The cause, as one word.").required.length(1...1024).pattern(
          "^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$"),
        "message": .text("The cause, for people.").required.length(0...32768),
        "lastTransitionTime": .time("When the status last changed.").required,
        "observedGeneration": .int("The generation of the resource that it is about.").atLeast(0),
      ]), "What the operator found.")

  static let authReference = Schema.text(
    "The VaultAuth, as NAME or NAMESPACE/NAME. Without it: the one called default in the operator's namespace.")
  static let vaultNamespace = Schema.text("The namespace in Vault.")

  static let restartTargets = Schema.list(
    .object(
      "",
      [
        "kind": .text("The kind of the workload.").required.oneOf(
          "Deployment", "DaemonSet", "StatefulSet", "argo.Rollout"),
        "name": .text("Its name.").required,
      ]),
    """
    Workloads in the same namespace that restart after a change of the Secret. They restart once for \
    simultaneous changes, and not for a new version with identical data. If one is paused or its restart is \
    refused, the `RolloutRestart` condition is false, and the operator retries every ten seconds.
    """)

  static let destination = Schema.object(
    "The Kubernetes Secret to write, in the same namespace.",
    [
      "name": .text("The Secret's name.").required,
      "create": .flag("Creates the Secret. Otherwise it must exist, and only its data changes.").default(false),
      "overwrite": .flag("Takes over a Secret that something else created.").default(false),
      "labels": .map(.text(), "Labels for a created Secret."),
      "annotations": .map(.text(), "Annotations for a created Secret."),
      "type": .text("The Secret's type; Opaque if empty."),
      "transformation": .object(
        "Chooses and renders the Secret's keys.",
        [
          "templates": .map(template, "Templates by key of the Secret."),
          "transformationRefs": .list(transformationReference, "SecretTransformations to use."),
          "includes": .texts("Regular expressions for the keys to keep."),
          "excludes": .texts("Regular expressions for the keys to leave out."),
          "excludeRaw": .flag("Leaves out the key _raw."),
        ]),
    ])

  static let template = Schema.object(
    "", ["name": .text("The name by which other templates include it."), "text": .text("A Go template.").required])

  private static let transformationReference = Schema.object(
    "",
    [
      "name": .text("The name of the SecretTransformation.").required,
      "namespace": .text("Its namespace; that of this resource if empty."),
      "templateRefs": .list(
        .object(
          "",
          [
            "name": .text("The name of the template.").required,
            "keyOverride": .text("The key of the Secret, instead of the template's name."),
          ]),
        "The templates to use; all if empty."),
      "ignoreIncludes": .flag("Ignores its list of includes."),
      "ignoreExcludes": .flag("Ignores its list of excludes."),
    ])

  static let clientStatus = Schema.object(
    "The login that read the data.",
    ["cacheKey": .text("Identifies the login."), "id": .text("Identifies its token, without revealing it.")])
}
