internal import KubernetesClient
internal import Primitives

/// Generators of the External Secrets Operator. Coffer serves three. It knows the others by name, so that
/// manifests that contain them apply.
enum GeneratorDefinitions {
  static let group = "generators.external-secrets.io"

  static let all: [ResourceDefinition] = {
    var all = [define(.dynamicSecretGenerator, dynamicSecret)]
    for type in untyped { all.append(define(type, descriptions[type].map(anySpec) ?? other)) }
    all.append(define(.clusterGenerator, ofCluster))
    all.append(define(.generator("GeneratorState", "generatorstates"), other, shortNames: ["gs"]))
    return all
  }()

  private static let untyped: [ResourceType] = [
    .generator("ACRAccessToken", "acraccesstokens"), .generator("CloudsmithAccessToken", "cloudsmithaccesstokens"),
    .generator("ECRAuthorizationToken", "ecrauthorizationtokens"), .generator("Fake", "fakes"),
    .generator("GCRAccessToken", "gcraccesstokens"),
    .generator("GithubAccessToken", "githubaccesstokens"), .generator("Grafana", "grafanas"), .generator("MFA", "mfas"),
    .passwordGenerator,
    .generator("QuayAccessToken", "quayaccesstokens"), .generator("SSHKey", "sshkeys"),
    .generator("STSSessionToken", "stssessiontokens"),
    .uuidGenerator, .generator("Webhook", "webhooks"),
  ]

  private static func define(
    _ type: ResourceType, _ fields: Schema, shortNames: [String] = []
  ) -> ResourceDefinition {
    ResourceDefinition(
      type: type, shortNames: shortNames,
      categories: ["external-secrets", "external-secrets-generators"],
      versions: [ResourceDefinition.Version(name: type.version, fields: fields)])
  }

  /// The operator checks the fields of these itself, so that it can refuse those that it does not know.
  private static let descriptions: [ResourceType: String] = [
    .passwordGenerator: """
    Makes a random password for each refresh. Its spec has length (24), digits and symbols (a quarter of the length \
    each), symbolCharacters, noUpper, allowRepeat, secretKeys, encoding, prefix and suffix.
    """,
    .uuidGenerator: "Makes a random UUID for each refresh.",
  ]

  private static let ofCluster: Schema = anySpec("A Password, UUID or VaultDynamicSecret for all namespaces.")
  private static let other = anySpec("Coffer does not serve this kind.")

  private static func anySpec(_ description: String) -> Schema {
    .resource(description, spec: .anyObject(), status: .anyObject())
  }

  private static let dynamicSecret = Schema.resource(
    "Requests new credentials from a Vault server for each refresh.",
    spec: .object(
      "",
      [
        "controller": .text("The class of the operator that serves this generator."),
        "method": .text("The request's method; GET if empty."),
        "path": .text("The path of the request, such as database/creds/web.").required,
        "parameters": .any("The body of the request."),
        "getParameters": .map(.texts(), "The query of the request."),
        "resultType": .text("The part of the response to use.").default("Data").oneOf("Data", "Auth", "Raw"),
        "allowEmptyResponse": .flag("Accepts a response without data.").default(false),
        "retrySettings": ExternalSecretsDefinitions.retrySettings,
        "provider": ExternalSecretsDefinitions.vault.required,
      ]), status: .anyObject())
}
