internal import Primitives

/// The names of the options that audit devices read, to tell a misspelt one.
package enum AuditOptionNames {
  package static let all: [String] = general + file + socket + syslog + http

  private static let general: [String] = [
    "elide_list_responses", "exclude", "fallback", "filter", "format", "hmac_accessor", "log_raw", "prefix",
    "skip_test",
  ]
  private static let file: [String] = ["chain", "chain_key_file", "file_path", "mode", "path"]
  private static let socket: [String] = ["address", "socket_type", "write_timeout"]
  private static let syslog: [String] = ["facility", "tag"]
  private static let http: [String] = [
    "headers", "timeout", "tls_ca_cert", "tls_client_cert", "tls_client_key", "tls_server_name", "uri",
  ]
}
