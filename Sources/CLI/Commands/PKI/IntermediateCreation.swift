internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Creates an intermediate authority in one mount and lets an issuer in another one sign it.
struct IntermediateCreation {
  static let kind = Flag<String>("type", default: "internal", "The kind of key: internal, exported or existing.")
  static let issuerName = Flag<String>("issuer_name", "A name for the new issuer.")

  let call: Invocation
  let client: APIClient
  /// The path of the issuer that signs, such as `pki/issuer/root`.
  let parent: String
  /// The mount of the new authority.
  let mount: String

  /// - Parameter template: the issuer whose fields the new one gets, if any.
  init(_ call: Invocation, parent: String, template: String? = nil, mount: String) throws(CommandFailure) {
    self.call = call
    self.parent = parent
    self.mount = mount
    client = try call.client().withUntrustedPaths
    try call.showPolicy { policy in
      for issuer in [parent, template].compactMap(\.self) { policy.allow(.read, path: issuer) }
      policy.allow(.read, path: mount + "/config/issuers")
      policy.allow(.create, .update, path: "\(mount)/intermediate/generate/\(call[Self.kind])")
      policy.allow(.create, .update, path: parent + "/sign-intermediate")
      policy.allow(.create, .update, path: mount + "/issuers/import/cert")
      policy.allow(.list, path: mount + "/issuers")
      policy.allow(.read, path: mount + "/issuer/*")
      if !call[Self.issuerName].isEmpty { policy.allow(.patch, path: mount + "/issuer/*") }
    }
  }

  /// The data of the issuer that signs.
  func readParent() throws(CommandFailure) -> JSONObject {
    let secret = try call.attempt("Unable to access parent issuer \(parent)") { () throws(APIError) in
      try client.secret(APIRequest("GET", parent))
    }
    return secret?.data ?? [:]
  }

  func run(_ fields: JSONObject) throws(CommandFailure) {
    let output = try call.output()
    let parentData = try readParent()
    _ = try call.attempt("Given Intermediate Mount \(mount) Does Not Exist") { () throws(APIError) in
      try client.secret(APIRequest("GET", mount + "/config/issuers"))
    }
    let request = try call.attempt("Failed to generate the key and the certificate request") {
      () throws(APIError) in try client.put("\(mount)/intermediate/generate/\(call[Self.kind])", fields)
    }
    guard let csr = request?.data?["csr"] else { throw .remote("The server returned no certificate request") }

    var signing = fields
    signing["csr"] = csr
    signing["format"] = "pem"
    for name in ["key_type", "key_bits", "key_name", "key_ref", "private_key_format"] { signing[name] = nil }
    let signed = try call.attempt("Failed to sign the certificate request") { () throws(APIError) in
      try client.put(parent + "/sign-intermediate", signing)
    }
    guard let certificate = signed?.data?["certificate"]?.stringValue else {
      throw .remote("The server returned no certificate")
    }
    // With the whole chain in the mount, its certificates lead clients to the root.
    let chain = [certificate] + (parentData["ca_chain"]?.arrayValue ?? []).compactMap(\.stringValue)
    let id = try importChain(chain, newest: certificate)
    if !call[Self.issuerName].isEmpty {
      _ = try call.attempt("The authority works, but could not be named") { () throws(APIError) in
        try client.patch("\(mount)/issuer/\(id)", ["issuer_name": .string(call[Self.issuerName])])
      }
    }
    let issuer = try call.attempt { () throws(APIError) in try client.read("\(mount)/issuer/\(id)") }
    guard let issuer else { throw .remote("The new issuer \(id) does not exist any more") }
    if output.isTable || !output.field.isEmpty { return try output.secret(issuer) }
    output.data(issuer.data ?? [:])
  }

  /// Imports the certificates and returns the ID of the newest one's issuer.
  private func importChain(_ chain: [String], newest: String) throws(CommandFailure) -> String {
    let bundle = chain.map { $0.trimmingWhitespace() }.joined(separator: "\n")
    _ = try call.attempt("Failed to import the signed certificate") { () throws(APIError) in
      try client.put(mount + "/issuers/import/cert", ["pem_bundle": .string(bundle)])
    }
    let list = try call.attempt { () throws(APIError) in try client.list(mount + "/issuers") }
    for id in (list?.data?["keys"]?.arrayValue ?? []).compactMap(\.stringValue).reversed() {
      let issuer = try call.attempt { () throws(APIError) in try client.read("\(mount)/issuer/\(id)") }
      if issuer?.data?["certificate"]?.stringValue?.trimmingWhitespace() == newest.trimmingWhitespace() { return id }
    }
    throw .remote("The imported certificate has no issuer")
  }
}
