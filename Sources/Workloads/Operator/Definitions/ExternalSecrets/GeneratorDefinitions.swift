internal import Primitives

/// Generators of the External Secrets Operator. Coffer serves three. It knows the others by name, so that
/// manifests that contain them apply.
enum GeneratorDefinitions {
  static let group = "generators.external-secrets.io"

  static let all: [ResourceDefinition] = {
    var all = [define("VaultDynamicSecret", "vaultdynamicsecrets", dynamicSecret)]
    for (kind, plural) in untyped { all.append(define(kind, plural, descriptions[kind].map(anySpec) ?? other)) }
    all.append(define("ClusterGenerator", "clustergenerators", ofCluster, isNamespaced: false))
    all.append(define("GeneratorState", "generatorstates", other, shortNames: ["gs"]))
    return all
  }()

  private static let untyped: KeyValuePairs<String, String> = [
    "ACRAccessToken": "acraccesstokens", "CloudsmithAccessToken": "cloudsmithaccesstokens",
    "ECRAuthorizationToken": "ecrauthorizationtokens", "Fake": "fakes", "GCRAccessToken": "gcraccesstokens",
    "GithubAccessToken": "githubaccesstokens", "Grafana": "grafanas", "MFA": "mfas", "Password": "passwords",
    "QuayAccessToken": "quayaccesstokens", "SSHKey": "sshkeys", "STSSessionToken": "stssessiontokens",
    "UUID": "uuids", "Webhook": "webhooks",
  ]

  private static func define(
    _ kind: String, _ plural: String, _ fields: Schema, shortNames: [String] = [], isNamespaced: Bool = true
  ) -> ResourceDefinition {
    ResourceDefinition(
      group: group, kind: kind, plural: plural, shortNames: shortNames,
      categories: ["external-secrets", "external-secrets-generators"], isNamespaced: isNamespaced,
      versions: [ResourceDefinition.Version(name: "v1alpha1", fields: fields)])
  }

  /// The operator checks the fields of these itself, so that it can refuse those that it does not know.
  private static let descriptions: StringMap<String> = [
    "Password": """
    Makes a random password for each refresh. Its spec has length (24), digits and symbols (a quarter of the length \
    each), symbolCharacters, noUpper, allowRepeat, secretKeys, encoding, prefix and suffix.
    """,
    "UUID": "Makes a random UUID for each refresh.",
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
