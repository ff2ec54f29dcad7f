internal import Primitives

/// VaultStaticSecret, VaultDynamicSecret, VaultPKISecret and SecretTransformation.
extension VaultSecretsDefinitions {
  static let staticSecret = Schema.resource(
    "Copies a secret of a KV engine to a Kubernetes Secret.",
    spec: .object(
      "",
      [
        "vaultAuthRef": authReference, "namespace": vaultNamespace,
        "mount": .text("The path of the KV engine.").required,
        "path": .text("The secret's path in the engine.").required,
        "type": .text("The engine's version.").required.oneOf("kv-v1", "kv-v2"),
        "version": .int("The secret's version; the latest if 0.").atLeast(0),
        "refreshAfter": duration("How often to read the secret."),
        "hmacSecretData": .flag("Restores the Secret after changes by others.").standard(true),
        "rolloutRestartTargets": restartTargets, "destination": destination.required, "syncConfig": syncConfig,
      ]),
    status: .object(
      "",
      [
        "lastGeneration": generation, "secretMAC": .text(), "vaultClientMeta": clientStatus, "conditions": conditions,
      ]))

  static let dynamicSecret = Schema.resource(
    "Requests credentials from Vault, keeps their lease, and writes them to a Kubernetes Secret.",
    spec: .object(
      "",
      [
        "vaultAuthRef": authReference, "namespace": vaultNamespace,
        "mount": .text("The path of the secrets engine.").required,
        "path": .text("The path in the engine, such as creds/web.").required,
        "requestHTTPMethod": .text("PUT if there are params, otherwise GET.").oneOf("GET", "POST", "PUT"),
        "params": .map(.text(), "Fields of the request."),
        "renewalPercent": .int("The part of the lease after which it is renewed.").atLeast(0).atMost(90).standard(67),
        "revoke": .flag("Revokes the lease when this resource is deleted."),
        "allowStaticCreds": .flag("For roles whose credentials Vault rotates."),
        "refreshAfter": duration("How often to read credentials without a lease."),
        "rolloutRestartTargets": restartTargets, "destination": destination.required, "syncConfig": syncConfig,
      ]),
    status: .object(
      "",
      [
        "lastRenewalTime": .int().int64, "lastGeneration": generation, "lastRuntimePodUID": .text(),
        "secretMAC": .text(), "vaultClientMeta": clientStatus, "conditions": conditions,
        "secretLease": .object(
          "", ["id": .text(), "duration": .int(), "renewable": .flag(), "requestID": .text()]),
        "staticCredsMetaData": .object(
          "",
          [
            "lastVaultRotation": .int().int64, "rotationPeriod": .int().int64, "rotationSchedule": .text(),
            "ttl": .int().int64,
          ]),
      ]))

  static let pkiSecret = Schema.resource(
    "Requests a certificate from Vault, renews it, and writes it to a Kubernetes Secret.",
    spec: .object(
      "",
      [
        "vaultAuthRef": authReference, "namespace": vaultNamespace,
        "mount": .text("The path of the PKI engine.").required,
        "role": .text("The engine's role.").required,
        "revoke": .flag("Revokes the certificate when it is replaced or this resource is deleted."),
        "clear": .flag("Empties the Secret when this resource is deleted."),
        "expiryOffset": duration("How long before its end the certificate is renewed."),
        "issuerRef": .text("The issuer's name or ID."),
        "commonName": .text(), "altNames": .texts(), "ipSans": .texts(), "uriSans": .texts(), "otherSans": .texts(),
        "userIDs": .texts(),
        "ttl": .text("How long the certificate is valid.").pattern(#"^([0-9]+(\.[0-9]+)?(s|m|h|d))$"#),
        "format": .text(), "privateKeyFormat": .text(), "notAfter": .text(), "excludeCNFromSans": .flag(),
        "rolloutRestartTargets": restartTargets, "destination": destination.required,
      ]),
    status: .object(
      "",
      [
        "serialNumber": .text(), "expiration": .int().int64, "lastGeneration": generation,
        "lastRotation": .int().int64, "secretMAC": .text(), "valid": .flag(), "error": .text(),
        "vaultClientMeta": clientStatus, "conditions": conditions,
      ]))

  static let transformation = Schema.resource(
    "Templates and filters that several resources share.",
    spec: .object(
      "",
      [
        "templates": .map(template, "Templates by key of the Secret."),
        "sourceTemplates": .list(
          .object("", ["name": .text(), "text": .text().required]), "Templates that the others can include."),
        "includes": .texts("Regular expressions for the keys to keep."),
        "excludes": .texts("Regular expressions for the keys to leave out."),
      ]), status: .object("", ["valid": .flag(), "error": .text(), "conditions": conditions]))

  private static let generation = Schema.int("The generation that was last synced.").int64
  private static let syncConfig = Schema.object(
    "", ["instantUpdates": .flag("Reads the secret when the server reports a change.")])
}
