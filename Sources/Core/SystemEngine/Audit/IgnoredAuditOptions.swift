internal import Kernel
internal import Primitives

extension AuditTableEntry {
  /// Warnings about options that would protect the entries of another kind of device.
  var ignoredOptions: [String] {
    func isSet(_ name: String) -> Bool { options[name].map { !$0.isEmpty && Bool(go: $0) != false } ?? false }
    var warnings: [String] = []
    if type != "file" {
      warnings += ["chain", "chain_key_file", "mode"].filter(isSet).map { "\($0) has no effect: only files have it" }
    }
    if type != "http" || options["uri"]?.lowercased().hasPrefix("http://") == true {
      warnings += ["tls_ca_cert", "tls_client_cert", "tls_server_name"].filter(isSet)
        .map { "\($0) has no effect: only an http device with an https URL encrypts its entries" }
    }
    if isSet("log_raw"), isSet("hmac_accessor") { warnings.append("hmac_accessor has no effect with log_raw=true") }
    return warnings
  }
}
