# Replaces a key of OpenAI, with the fields key and id. OpenAI creates it together with a service account.
#
# Replace PROJECT by the project's ID. The rotator's token is an admin key.
#
# If the project or the organization limits the lifetime of keys, add expires_in_seconds to `json` below. It must be
# within that limit, and longer than the interval by enough time to repair a failed rotation.
rotation "openai" {
  secret   = "secret/shop/openai"
  host     = "api.openai.com"
  interval = "90d"
  inputs   = { admin = "${kv.secret/rotators/openai#token}" }

  create {
    path    = "/v1/organization/projects/PROJECT/service_accounts"
    headers = { Authorization = "Bearer {{input.admin}}" }
    json    = { name = "shop-{{run.date}}-{{run.id}}" }
    take    = { id = "/id", key = "/api_key/value" }
  }

  check {
    path    = "/v1/models"
    headers = { Authorization = "Bearer {{value.key}}" }
  }

  revoke {
    method  = "DELETE"
    path    = "/v1/organization/projects/PROJECT/service_accounts/{{value.id}}"
    headers = { Authorization = "Bearer {{input.admin}}" }
  }
}
