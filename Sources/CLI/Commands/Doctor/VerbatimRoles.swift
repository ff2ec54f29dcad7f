internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Names the PKI roles that refuse in `sign-verbatim/ROLE` what Vault signs.
struct VerbatimRoles {
  let client: APIClient

  func findings(in mount: String) -> [DoctorFinding] {
    client.name(
      in: "\(mount)/roles", as: .info, mount, "the rules of these roles also hold in sign-verbatim/ROLE",
      advice: "a client that needs any certificate can use sign-verbatim without a role", where: Self.restricts)
  }

  private static func restricts(_ role: JSONObject) -> Bool {
    func items(_ name: String) -> [String] {
      (role[name]?.arrayValue ?? []).map { $0.cell.lowercased() }.filter { !$0.isEmpty }.sorted()
    }
    let hasNames = !items("allowed_domains").isEmpty && role["allow_any_name"] != true
    let hasKeys = role["key_type"] != "any" && (role["key_type"] != "rsa" || role["key_bits"] != 2048)
    let hasUsages = ![[], ["digitalsignature", "keyagreement", "keyencipherment"]].contains(items("key_usage"))
    let flags = ["server", "client", "code_signing", "email_protection"].filter { role[$0 + "_flag"] == true }
    let hasPurposes = ![[], ["server", "client"]].contains(flags + items("ext_key_usage") + items("ext_key_usage_oids"))
    return hasNames || hasKeys || hasUsages || hasPurposes
  }
}
