internal import Glibc

/// Logins of pipelines and pods, whose tokens the server verifies with public keys that it has. Beside them, the logins
/// with AppRole show what the rest of a login takes.
extension Bench {
  static let appRoleLogin = "AppRole login"

  func signedTokenWorks(_ client: Client) throws -> [Work] {
    let issuer = "https://issuer.example.com"
    let now = time(nil)
    let times = "\"iat\":\(now),\"exp\":\(now + 86_400),\"iss\":\"\(issuer)\""
    let job = "{\(times),\"aud\":\"coffer\",\"sub\":\"repo:acme/shop\",\"repository\":\"acme/shop\"}"
    let pod =
      "{\(times),\"aud\":[\"coffer\"],\"sub\":\"system:serviceaccount:shop:web\",\"kubernetes.io\":"
      + "{\"namespace\":\"shop\",\"serviceaccount\":{\"name\":\"web\",\"uid\":\"6d1b\"}}}"
    let token = "\"token_policies\":\"templated\",\"token_ttl\":\"1h\""
    var works: [Work] = []

    for (algorithm, kind) in [("RS256", "rsa-2048"), ("ES256", "ecdsa-p256")] {
      let mount = "jwt-" + algorithm
      try client.done("POST", "/v1/sys/auth/\(mount)", "{\"type\":\"jwt\"}")
      try client.done(
        "POST", "/v1/auth/\(mount)/config",
        "{\"bound_issuer\":\"\(issuer)\",\"jwt_validation_pubkeys\":[\"\(try publicKey(kind, client))\"]}")
      try client.done(
        "POST", "/v1/auth/\(mount)/role/bench",
        "{\"role_type\":\"jwt\",\"user_claim\":\"sub\",\"bound_audiences\":\"coffer\","
          + "\"bound_claims\":{\"repository\":\"acme/shop\"},\(token)}")
      let signed = try sign(job, algorithm, kind, client)
      works.append(login("JWT login, " + algorithm, mount, signed))
    }

    try client.done("POST", "/v1/sys/auth/kubernetes", "{\"type\":\"kubernetes\"}")
    try client.done(
      "POST", "/v1/auth/kubernetes/config",
      "{\"kubernetes_host\":\"https://127.0.0.1:1\",\"local_validation\":true,\"issuer\":\"\(issuer)\","
        + "\"pem_keys\":[\"\(try publicKey("rsa-2048", client))\"]}")
    try client.done(
      "POST", "/v1/auth/kubernetes/role/bench",
      "{\"bound_service_account_names\":\"web\",\"bound_service_account_namespaces\":\"shop\","
        + "\"audience\":\"coffer\",\(token)}")
    works.append(login("Kubernetes login", "kubernetes", try sign(pod, "RS256", "rsa-2048", client)))
    return works
  }

  private func login(_ name: String, _ mount: String, _ token: String) -> Work {
    let body = "{\"role\":\"bench\",\"jwt\":\"\(token)\"}"
    return Work(name: name, requests: [request("POST", "/v1/auth/\(mount)/login", token: nil, body: body)])
  }

  /// In PEM, with the escapes of JSON.
  private func publicKey(_ kind: String, _ client: Client) throws -> String {
    guard let key = try client.done("GET", "/v1/transit/keys/\(kind)").text("public_key") else {
      throw Problem("transit gave no public key")
    }
    return key
  }

  /// A JSON Web Token, signed by the server's own transit engine.
  private func sign(_ claims: String, _ algorithm: String, _ kind: String, _ client: Client) throws -> String {
    let message = base64("{\"alg\":\"\(algorithm)\"}", isURL: true) + "." + base64(claims, isURL: true)
    let response = try client.done(
      "POST", "/v1/transit/sign/\(kind)",
      "{\"input\":\"\(base64(message))\",\"marshaling_algorithm\":\"jws\","
        + "\"signature_algorithm\":\"pkcs1v15\"}")
    guard let signature = response.text("signature")?.split(separator: ":").last else {
      throw Problem("transit gave no signature")
    }
    return message + "." + signature
  }

  /// - Parameter isURL: in the alphabet for URLs, without padding, as tokens have it.
  private func base64(_ text: String, isURL: Bool = false) -> String {
    let digits = Array(
      ("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789" + (isURL ? "-_" : "+/")).utf8)
    let bytes = Array(text.utf8)
    var out: [UInt8] = []
    for start in stride(from: 0, to: bytes.count, by: 3) {
      let group = bytes[start..<min(start + 3, bytes.count)]
      var bits = group.reduce(0) { $0 << 8 | Int($1) } << (8 * (3 - group.count))
      var four: [UInt8] = []
      for _ in 0..<4 {
        four.insert(digits[bits & 63], at: 0)
        bits >>= 6
      }
      out += four.prefix(group.count + 1)
      if !isURL { out += [UInt8](repeating: UInt8(ascii: "="), count: 3 - group.count) }
    }
    return String(decoding: out, as: UTF8.self)
  }

  /// How the other logins compare with AppRole's, which need no signature.
  func compareLogins(_ works: [Work], _ results: [[Measurement]]) {
    func rate(_ place: Int) -> Double { median(results[place].map(\.throughput)) }
    guard let fallback = works.firstIndex(where: { $0.name == Self.appRoleLogin }), rate(fallback) > 0 else { return }
    for (place, work) in works.enumerated() where work.name.hasPrefix("JWT") || work.name.hasPrefix("Kubernetes") {
      print("\(work.name): \(text(rate(place) / rate(fallback) * 100, 0)) % of the rate of AppRole logins (goal 80 %)")
    }
  }
}
