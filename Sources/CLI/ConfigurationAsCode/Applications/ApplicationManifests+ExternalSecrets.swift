package import JSONText
package import Primitives

/// The resources of the External Secrets Operator. They write the same Secrets as those of the Vault Secrets Operator.
extension ApplicationManifests {
  /// - Parameters:
  ///   - server: its address in the cluster.
  ///   - workloads: restart when a Secret changes.
  ///   - restartsOutdated: so do all others whose pods have the old values.
  package func externalSecrets(
    in namespace: String, server: String, restarting workloads: [RestartedWorkload], restartsOutdated: Bool
  ) -> [JSONValue] {
    var provider: JSONObject = ["server": .string(server)]
    if !role.namespace.isEmpty { provider["namespace"] = .string(role.namespace.trimming("/")) }
    let account: JSONValue = ["name": .string(account), "audiences": [audience]]
    provider["auth"] = [
      "kubernetes": ["mountPath": .string(role.mount), "role": .string(role.name), "serviceAccountRef": account]
    ]
    var annotations = Self.annotations(restartsOutdated: restartsOutdated)
    if !workloads.isEmpty {
      annotations["coffer.dev/rollout-restart-targets"] = .string(workloads.map(\.reference).joined(separator: ", "))
    }
    let version = "external-secrets.io/v1"
    let mounts = sources.filter(\.isStored).map(\.mount).withoutDuplicates()
    func store(_ mount: String) -> JSONValue {
      .string(mount == mounts.first ? name : "\(name)-\(Self.objectName(mount))")
    }
    var objects = mounts.map { mount in
      var vault = provider
      vault["path"] = .string(mount)
      vault["version"] = "v2"
      return Self.object(version, "SecretStore", store(mount), in: namespace, ["provider": ["vault": .object(vault)]])
    }
    for source in sources {
      let secret = secretName(source)
      var spec: JSONObject = ["refreshInterval": .string(Self.refreshInterval(of: source).goDescription)]
      spec["target"] = Self.template(of: source).map { ["name": secret, "template": $0] } ?? ["name": secret]
      if source.isStored {
        spec["secretStoreRef"] = ["kind": "SecretStore", "name": store(source.mount)]
        spec["dataFrom"] = [["extract": ["key": .string(source.path)]]]
      } else {
        let group = "generators.external-secrets.io/v1alpha1"
        objects.append(Self.object(group, "VaultDynamicSecret", secret, in: namespace, generator(source, provider)))
        let reference: JSONValue = ["apiVersion": .string(group), "kind": "VaultDynamicSecret", "name": secret]
        spec["dataFrom"] = [["sourceRef": ["generatorRef": reference]]]
      }
      objects.append(Self.object(version, "ExternalSecret", secret, in: namespace, annotations: annotations, spec))
    }
    return objects
  }

  /// How often the pods of an ExternalSecret get a new database login, because a generator does not renew one.
  package var generatedLoginInterval: TimeSpan? {
    sources.first { if case .databaseLogin = $0.kind { true } else { false } }.map(Self.refreshInterval)
  }

  private static func template(of source: ManifestSource) -> JSONValue? {
    switch source.kind {
    case .certificate:
      let chain: JSONValue = "{{ .certificate }}\n{{ .ca_chain | fromJson | join \"\\n\" }}"
      return ["type": "kubernetes.io/tls", "data": ["tls.crt": chain, "tls.key": "{{ .private_key }}"]]
    // Its `ttl` differs in each response, and pods restart for a change.
    case .staticLogin: return ["data": ["username": "{{ .username }}", "password": "{{ .password }}"]]
    case .stored, .databaseLogin: return nil
    }
  }

  private func generator(_ source: ManifestSource, _ provider: JSONObject) -> JSONObject {
    var spec: JSONObject = ["provider": .object(provider), "path": .string("\(source.mount)/\(source.path)")]
    if case .certificate(let certificate, _) = source.kind {
      spec["method"] = "POST"
      spec["parameters"] = .object(JSONObject(certificate.parameters.map { ($0.name, .string($0.value)) }))
    }
    return spec
  }

  private static func refreshInterval(of source: ManifestSource) -> TimeSpan {
    switch source.kind {
    case .stored, .staticLogin: .minutes(5)
    case .databaseLogin(let ttl): .seconds(max(1, ttl.seconds * 2 / 3))
    case .certificate(let certificate, _): .seconds(max(1, certificate.ttl.seconds * 2 / 3))
    }
  }
}
