internal import EngineAPI
internal import Primitives

enum ConfigurationFields {
  static let host = Field.string(
    "kubernetes_host", "The URL of the API server, for example https://kubernetes.default.svc.", required: true
  ).asFreeText
  static let authorities = Field.string(
    "kubernetes_ca_cert",
    "The authority of the API server's certificate in PEM. Default: the pod's own ca.crt if Coffer runs in a pod, "
      + "otherwise the system's authorities."
  ).asFreeText
  static let reviewerToken = Field.string(
    "token_reviewer_jwt",
    "The ServiceAccount token with which Coffer asks the API server. Default: the pod's own token if Coffer runs in a "
      + "pod, otherwise the token that logs in.", secret: true)
  static let publicKeys = Field.strings(
    "pem_keys",
    "Public keys or certificates in PEM. A token must be signed with one of them. The API server reviews it even then."
  ).asFreeText
  static let issuer = Field.string(
    "issuer", "The issuer of the tokens. It counts if disable_iss_validation is false, and for local validation."
  ).asFreeText
  static let ignoresIssuer = Field.bool(
    "disable_iss_validation", "Leave the check of the issuer to the API server. Default: true.")
  static let ignoresPod = Field.bool(
    "disable_local_ca_jwt", "Do not use the token and ca.crt of the pod in which Coffer runs.")
  static let readsAnnotations = Field.bool(
    "use_annotations_as_alias_metadata",
    "Copy annotations of the ServiceAccount that begin with vault.hashicorp.com/alias-metadata- to the metadata of the "
      + "entity's alias.")
  static let validatesLocally = Field.bool(
    "local_validation",
    "Check tokens with the cluster's public keys instead of asking the API server at each login. Tokens of deleted "
      + "pods and ServiceAccounts are then accepted until they expire. Roles need an audience, and tokens without an "
      + "expiration time are refused.")

  static let all = [
    host.description, authorities.description, reviewerToken.description, publicKeys.description, issuer.description,
    ignoresIssuer.description, ignoresPod.description, readsAnnotations.description, validatesLocally.description,
  ]
}
