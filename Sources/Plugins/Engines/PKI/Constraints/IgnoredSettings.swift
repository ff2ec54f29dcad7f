internal import EngineAPI
internal import Primitives
internal import X509

extension Role {
  /// Warnings about settings that seem to restrict certificates, but do not.
  var ignoredSettings: [String] {
    var warnings: [String] = []
    if domains.allowsAnyName, domains.domains.contains(where: { !$0.isEmpty }) {
      warnings.append("allowed_domains has no effect with allow_any_name=true")
    }
    // Clients send the default for RSA, which is the minimum in any case.
    if keyType == "any", keyBits != 0, keyBits != KeyKind.defaultBits("rsa") {
      warnings.append("key_bits has no effect with key_type=any")
    }
    return warnings + UsageNames.warnings(keyUsage: keyUsage)
  }

  /// Warnings about a request for a certificate that ends at another time than the role's.
  func ignoredEnd(of request: Lifetime.Request) -> [String] {
    guard !notAfter.isEmpty, !request.notAfter.isEmpty, request.notAfter != notAfter else { return [] }
    return ["not_after has no effect, because the role has its own"]
  }
}

extension UsageNames {
  /// A certificate without key usages allows all of them, so a misspelt name can lift the restriction.
  static func warnings(keyUsage names: [String]) -> [String] {
    guard names.contains(where: { !$0.isEmpty }), keyUsage(names).isEmpty else { return [] }
    return ["key_usage has no effect, because it has no known name: certificates allow every usage"]
  }
}
