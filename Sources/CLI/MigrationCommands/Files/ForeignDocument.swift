internal import JSONText
internal import Primitives

/// Recognises JSON and YAML of programs whose members are not the fields of a secret.
enum ForeignDocument {
  /// What the document is, and what to do with it; nil for others.
  static func describe(_ file: JSONObject) -> String? {
    func has(_ names: String...) -> Bool { names.allSatisfy { file[$0] != nil } }
    func lists(_ list: String, with name: String) -> Bool { file[list]?.arrayValue?.first?[name] != nil }
    if has("apiVersion", "kind"), has("metadata") || has("items") {
      if file["kind"]?.stringValue == "SealedSecret" {
        return
          "a SealedSecret, whose values are encrypted. Import its Secret from the cluster: coffer migrate kubernetes"
      }
      return "an object of Kubernetes. Import Secrets using coffer migrate kubernetes"
    }
    if has("request_id", "lease_duration", "data") {
      return "a whole answer of Vault. Save only its values: vault kv get -format=json -field=data"
    }
    if has("ARN"), has("SecretString") || has("SecretBinary") {
      return "a whole answer of AWS Secrets Manager. Save only its values: --query SecretString --output text"
    }
    if lists("Parameters", with: "ARN") || file["Parameter"]?["ARN"] != nil {
      return "a whole answer of AWS Parameter Store. Convert it to an object of names and values"
    }
    if has("terraform_version", "lineage") {
      return "a state of Terraform. Convert it to an object of names and values"
    }
    if lists("accounts", with: "vaults") { return "a part of an export of 1Password. Import the whole .1pux file" }
    if file["projects"]?.arrayValue != nil, lists("secrets", with: "key") {
      return "an export of Bitwarden Secrets Manager. Convert its secrets to an object of names and values"
    }
    let isExport =
      has("vaults", "encrypted") || has("AUTHENTIFIANT") || has("id", "title", "category", "fields")
      || lists("items", with: "fields") && lists("items", with: "title") || lists("records", with: "password")
    return isExport ? "an export of a password manager in an unknown format. Export a .csv file" : nil
  }
}
