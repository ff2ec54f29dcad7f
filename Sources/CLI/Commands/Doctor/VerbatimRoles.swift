internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Names the PKI roles that refuse in `sign-verbatim/ROLE` what Vault signs.
struct VerbatimRoles {
  let client: APIClient

  func findings(in mount: String) -> [DoctorFinding] {
    let folder = "\(mount)/roles"
    let names: [String]
    do throws(APIError) {
      var restricting: [String] = []
      for name in try client.list(folder)?.data?["keys"]?.arrayValue?.map(\.cell) ?? [] {
        if try client.read("\(folder)/\(name)")?.data.map(Self.restricts) == true { restricting.append(name) }
      }
      names = restricting
    } catch { return [DoctorFinding(unread: folder, for: mount, error)] }
    if names.isEmpty { return [] }
    let text = "the rules of these roles also hold in sign-verbatim/ROLE: " + names.joined(separator: ", ")
    let advice = "a client that needs any certificate can use sign-verbatim without a role"
    return [DoctorFinding(.info, mount, PlainText.oneLine(text), advice: advice)]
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
