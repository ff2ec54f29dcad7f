internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// The fields of clusters and users. Where a field exists with `-data` at its end too, that one counts.
extension Kubeconfig.Entry {
  func setConnection(_ access: inout ClusterAccess) throws(KubernetesError) {
    access.tls.authorities = String(decoding: try data("certificate-authority-data"), as: UTF8.self)
    if access.tls.authorities.isEmpty { access.tls.authorityFile = path("certificate-authority") }
    access.tls.serverName = text("tls-server-name")
    access.tls.skipsVerification = fields["insecure-skip-tls-verify"]?.boolValue ?? false
    if !text("proxy-url").isEmpty { access.proxy = .url(text("proxy-url")) }
  }

  func credential(
    for cluster: Kubeconfig.Entry, _ access: ClusterAccess, variables: StringMap<String>
  ) throws(KubernetesError) -> any ClusterCredential {
    var stored = StoredCredential(token: secret(text("token")), tokenFile: path("tokenFile"))
    stored.certificate = String(decoding: try data("client-certificate-data"), as: UTF8.self)
    stored.certificateFile = path("client-certificate")
    let key = try data("client-key-data")
    stored.key = key.isEmpty ? nil : SecretBytes(copying: key)
    stored.keyFile = path("client-key")
    if !text("username").isEmpty {
      stored.basic = secret(Base64.encode(Array("\(text("username")):\(text("password"))".utf8)))
    }
    if stored.token != nil || !stored.tokenFile.isEmpty { return stored }
    if let exec = fields["exec"]?.objectValue {
      let plugin = try CredentialPlugin(
        Kubeconfig.Entry(folder: folder, fields: exec), cluster: cluster, access, variables: variables)
      return PluginCredential(run: plugin.run)
    }
    if let provider = fields["auth-provider"] {
      guard provider["name"] == "oidc" else {
        throw Kubeconfig.invalid(
          "a user has an auth-provider other than oidc, which Kubernetes 1.26 removed; use an exec plugin")
      }
      return ProviderToken(secret(provider["config"]?["id-token"]?.stringValue ?? ""))
    }
    return stored
  }

  var impersonation: [(name: String, value: String)] {
    var headers: [(name: String, value: String)] = []
    if !text("as").isEmpty { headers.append(("Impersonate-User", text("as"))) }
    if !text("as-uid").isEmpty { headers.append(("Impersonate-Uid", text("as-uid"))) }
    for group in fields["as-groups"]?.arrayValue ?? [] {
      if let group = group.stringValue { headers.append(("Impersonate-Group", group)) }
    }
    for extra in fields["as-user-extra"]?.objectValue?.members ?? [] {
      for value in extra.value.arrayValue ?? [] {
        let name = "Impersonate-Extra-" + PercentEncoding.encode(extra.name)
        if let value = value.stringValue { headers.append((name, value)) }
      }
    }
    return headers
  }

  func data(_ name: String) throws(KubernetesError) -> [UInt8] {
    do { return try Base64.decode(text(name)) } catch {
      throw Kubeconfig.invalid("the field \(name) is not base64")
    }
  }

  private func secret(_ text: String) -> SecretBytes? { text.isEmpty ? nil : SecretBytes(copying: text.utf8) }
}
