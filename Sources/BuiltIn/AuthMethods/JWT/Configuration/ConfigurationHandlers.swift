internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

extension JWTMethod {
  static let configurationRoutes: [Route<JWTMethod>] = [
    Route(
      "config", outbound: [.update],
      summary: "Read and write the keys and the provider that verify tokens",
      help: """
        A write replaces the whole configuration, unless it contains only oidc_client_secret. If the provider refuses \
        the secret, a write of only that field fails, and any other write warns. Set exactly one of \
        `oidc_discovery_url`, `jwks_url`, `jwks_pairs` and `jwt_validation_pubkeys`. Keys are fetched at least \
        hourly, and when a token has an unknown key, so a key rotation at the issuer needs no action.
        """,
      [
        .read: { engine, _ in try engine.configuration().map { .data($0.settings.responseFields) } ?? .none },
        .update: { engine, call in try engine.writeConfiguration(call) },
      ]
    ).storing(one: { StoredRecord<JWTConfiguration>($0.storage, configurationKey) }, [.read, .update], writes: .whole)
  ]

  private func writeConfiguration(_ call: Call) throws -> Reply {
    if call.fields.names == [JWTConfiguration.secretField.name],
      let secret = try call[JWTConfiguration.secretField], !secret.isEmpty
    {
      return try replaceClientSecret(SecretBytes(copying: Array(secret.utf8)), call)
    }
    let stored = try StoredRecord<JWTConfiguration>(storage, Self.configurationKey).replaced()
    let settings = try JWTConfiguration(from: call, replacing: stored) { settings in
      guard let stored else { return }
      if !call.has(JWTConfiguration.namespaceField) { settings.hasNamespaceInState = stored.hasNamespaceInState }
      if stored.hasClient, call.fields["oidc_client_id"] == nil {
        throw EngineError.invalid(
          "this write would remove the OIDC client, and nobody could log in with a browser: repeat oidc_client_id and "
            + "oidc_client_secret, or send an empty oidc_client_id"
        ).concerning("oidc_client_id")
      }
    }
    let candidate = ActiveConfiguration(settings, index: 0, http: context.http, now: call.now)
    try candidate.check(now: call.now) { context.log("the provider's documents cannot be used", ["reason": $0]) }
    var warnings: [String] = []
    // A refusal only warns, because tools may configure this server before the provider.
    if let provider = candidate.provider, settings.hasClient,
      let warning = SecretVerdict(settings, provider, now: call.now).warning
    {
      warnings.append(warning)
    }
    if !settings.ignoredCertificateExtensions.isEmpty {
      warnings.append("unsupported_critical_cert_extensions has no effect")
    }
    try storage.put(Self.configurationKey, settings.encoded)
    forgetRefusal(settings)
    return .warnings(warnings)
  }
}
