internal import Glibc

/// What other programs do on this machine. Shares of it are the same on every machine; requests a second are not.
enum Reference {
  /// nginx that answers a fixed text.
  case nginx
  /// Signatures by `openssl speed` with a key of 2048 bits, on all processors.
  case rsaSignatures
}

struct Nginx {
  let server: ServedProcess

  /// - Parameter bytes: the length of its answer.
  init(folder: String, answering bytes: Int) throws {
    let port = freePort()
    let response = "{\"a\":\"\(String(repeating: "a", count: max(0, bytes - 8)))\"}"
    try writeFile(
      """
      worker_processes auto;
      daemon off;
      pid \(folder)/nginx.pid;
      error_log stderr;
      events { worker_connections 1024; }
      http {
        access_log off;
        keepalive_requests 1000000000;
        client_body_temp_path \(folder)/nginx-body;
        proxy_temp_path \(folder)/nginx-proxy;
        fastcgi_temp_path \(folder)/nginx-fastcgi;
        uwsgi_temp_path \(folder)/nginx-uwsgi;
        scgi_temp_path \(folder)/nginx-scgi;
        server {
          listen 127.0.0.1:\(port) reuseport;
          default_type application/json;
          location / { return 200 '\(response)'; }
        }
      }

      """, to: folder + "/nginx.conf", mode: 0o600)
    server = try ServedProcess(
      ["/usr/sbin/nginx", "-e", "stderr", "-p", folder, "-c", folder + "/nginx.conf"], port: port,
      log: folder + "/nginx.log")
    try server.awaitHealth()
  }
}

/// RSA signatures a second with a key of 2048 bits, by the `openssl` command on all processors.
func signaturesByOpenSSL(seconds: Double, folder: String) throws -> Double {
  let processors = sysconf(Int32(_SC_NPROCESSORS_ONLN))
  let said = try output(
    of: [
      "openssl", "speed", "-seconds", "\(max(1, Int(seconds.rounded())))", "-multi", "\(max(1, processors))", "rsa2048",
    ], log: folder + "/openssl.out")
  // rsa 2048 bits 0.000632s 0.000018s ... 1581.1 54417.5 ...: times first, then signatures a second.
  for line in said.split(separator: "\n") where line.hasPrefix("rsa") {
    if let rate = line.split(separator: " ").dropFirst(3).first(where: { $0.last != "s" }).flatMap({ Double($0) }) {
      return rate
    }
  }
  throw Problem("openssl speed said: \(said)")
}
