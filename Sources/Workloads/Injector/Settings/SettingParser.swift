internal import Primitives

extension InjectorSettings {
  /// - Parameters:
  ///   - image: the image if no setting names one.
  ///   - text: the text of a setting. Nil if it is not set.
  package init(image: String, text: (SettingName) -> String?) throws(InjectionError) {
    self.init(image: image)
    for name in SettingName.allCases { if let text = text(name) { try set(name, text) } }
    if address.isEmpty { throw InjectionError("no Vault address: set -vault-address or AGENT_INJECT_VAULT_ADDR") }
  }

  private mutating func set(_ name: SettingName, _ text: String) throws(InjectionError) {
    let title = name.variable
    switch name {
    case .address: address = text
    case .image: image = text
    case .authorityCertificate: authorityCertificate = try Self.certificate(text, title)
    case .authType: authType = text
    case .authPath: authPath = text
    case .namespace: namespace = text
    case .proxyAddress: proxyAddress = text
    case .minBackoff: minBackoff = try Parsed.duration(text, name: title)
    case .maxBackoff: maxBackoff = try Parsed.duration(text, name: title)
    case .revokeOnShutdown: revokesOnShutdown = try Parsed.flag(text, name: title)
    case .runAsUser: runAsUser = try Parsed.integer(text, name: title)
    case .runAsGroup: runAsGroup = try Parsed.integer(text, name: title)
    case .runAsSameUser: runsAsSameUser = try Parsed.flag(text, name: title)
    case .setSecurityContext: setsSecurityContext = try Parsed.flag(text, name: title)
    case .defaultTemplate: defaultTemplate = try DefaultTemplate(text, name: title)
    case .cpuRequest: cpu.request = try Quantity.checked(text, name: title)
    case .cpuLimit: cpu.limit = try Quantity.checked(text, name: title)
    case .memoryRequest: memory.request = try Quantity.checked(text, name: title)
    case .memoryLimit: memory.limit = try Quantity.checked(text, name: title)
    case .ephemeralStorageRequest: ephemeralStorage.request = try Quantity.checked(text, name: title)
    case .ephemeralStorageLimit: ephemeralStorage.limit = try Quantity.checked(text, name: title)
    case .exitOnRetryFailure: exitsOnRetryFailure = try Parsed.flag(text, name: title)
    case .renderInterval: renderInterval = text
    case .maxConnectionsPerHost: maxConnectionsPerHost = try Parsed.integer(text, name: title)
    case .leaseRenewalThreshold: leaseRenewalThreshold = try SidecarTemplateSettings.threshold(text, name: title)
    case .disableIdleConnections: disabledIdleConnections = text
    case .disableKeepAlives: disabledKeepAlives = text
    case .nativeSidecar: usesNativeSidecars = try Parsed.flag(text, name: title)
    }
  }

  /// The certificate is in base64, or PEM as it is.
  private static func certificate(_ text: String, _ title: String) throws(InjectionError) -> String {
    if text.contains("-----BEGIN") { return text }
    let base64 = text.utf8.filter { $0 > 0x20 }
    guard let bytes = try? Base64.decode(String(decoding: base64, as: UTF8.self)) else {
      throw InjectionError("\(title) is neither PEM nor base64")
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
