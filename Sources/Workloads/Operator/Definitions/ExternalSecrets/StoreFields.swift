internal import Primitives

/// SecretStore and ClusterSecretStore.
extension ExternalSecretsDefinitions {
  static func store(isCluster: Bool, _ version: Version) -> Schema {
    var spec = Schema.object(
      "",
      [
        "controller": .text("The class of the operator that serves this store."),
        // Definitions for other providers stay valid, because another operator may serve them.
        "provider": Schema.object("The server; exactly one.", ["vault": vault]).members(1...1).keepingOthers.required,
        "retrySettings": retrySettings,
        "refreshInterval": version == .v1
          ? .intOrText("How often to check the store: seconds, or a duration.")
          : .int("How often to check the store, in seconds."),
      ])
    let conditions = Schema.list(
      .object(
        "",
        [
          "namespaceSelector": labelSelector, "namespaces": .list(namespaceName), "namespaceRegexes": .texts(),
        ]), "The namespaces that may use a ClusterSecretStore. One entry has to match; without entries, all may.")
    spec = spec.adding(["conditions": conditions])
    return .resource(
      isCluster ? "A server with secrets, for all namespaces." : "A server with secrets, for one namespace.",
      spec: spec, status: .object("", ["capabilities": .text(), "conditions": Self.conditions]))
  }

  static let vault = Schema.object(
    "A Vault server.",
    [
      "server": .text("The server's URL.").required,
      "path": .text("The path of the KV engine."),
      "version": .text("The engine's version.").oneOf("v1", "v2").standard("v2"),
      "namespace": .text("The namespace in Vault."),
      "caBundle": .base64("PEM certificates of the server's authority."),
      "caProvider": .object(
        "An object with the certificates of the server's authority.",
        [
          "type": .text().oneOf("Secret", "ConfigMap").required, "name": objectName.required, "key": secretKey,
          "namespace": namespaceName,
        ]),
      "tls": .object(
        "The client's certificate.", ["certSecretRef": secretReference(), "keySecretRef": secretReference()]),
      "headers": .map(.text(), "Fields for each request."),
      "readYourWrites": .flag(), "forwardInconsistent": .flag(),
      "checkAndSet": .object("", ["required": .flag("Pushed secrets always use check-and-set.")]),
      "auth": auth,
    ])

  private static let auth = Schema.object(
    "How to log in.",
    [
      "namespace": .text("The namespace in Vault, if it is another one."),
      "tokenSecretRef": secretReference("A token."),
      "appRole": .object(
        "",
        [
          "path": .text().required.standard("approle"), "roleId": .text(), "roleRef": secretReference(),
          "secretRef": secretReference().required,
        ]),
      "kubernetes": .object(
        "",
        [
          "mountPath": .text().required.standard("kubernetes"), "role": .text().required,
          "serviceAccountRef": serviceAccount, "secretRef": secretReference(),
        ]),
      "ldap": account("ldap"), "userPass": account("userpass"),
      "jwt": .object(
        "",
        [
          "path": .text().required.standard("jwt"), "role": .text(), "secretRef": secretReference(),
          "kubernetesServiceAccountToken": .object(
            "",
            [
              "serviceAccountRef": serviceAccount.required, "audiences": .texts(),
              "expirationSeconds": .int().int64,
            ]),
        ]),
      "cert": .object(
        "",
        [
          "path": .text().standard("cert"), "vaultRole": .text(), "clientCert": secretReference(),
          "secretRef": secretReference(),
        ]),
      "iam": .object(
        "",
        [
          "path": .text(), "region": .text(), "role": .text(), "vaultRole": .text().required, "externalID": .text(),
          "vaultAwsIamServerID": .text(),
          "secretRef": .object(
            "",
            [
              "accessKeyIDSecretRef": secretReference(), "secretAccessKeySecretRef": secretReference(),
              "sessionTokenSecretRef": secretReference(),
            ]),
          "jwt": .object("", ["serviceAccountRef": serviceAccount]),
        ]),
      "gcp": .object(
        "",
        [
          "path": .text().standard("gcp"), "role": .text().required, "projectID": .text(), "location": .text(),
          "secretRef": .object("", ["secretAccessKeySecretRef": secretReference()]),
          "workloadIdentity": .anyObject(), "serviceAccountRef": serviceAccount,
        ]),
    ])

  private static func account(_ path: String) -> Schema {
    .object(
      "",
      ["path": .text().required.standard(.string(path)), "username": .text().required, "secretRef": secretReference()])
  }
}
