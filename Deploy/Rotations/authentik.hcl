# Replaces the client secret of an OAuth2 provider of Authentik 2024.4 or later.
#
# Replace the host, CLIENT-ID, and PROVIDER: the number in the address of the provider's page.
# The token must be allowed to change that provider.
rotation "authentik" {
  secret   = "secret/shop/authentik"
  host     = "authentik.example.com"
  interval = "90d"
  generate = ["client_secret"]
  inputs   = { token = "${kv.secret/rotators/authentik#token}" }

  apply {
    method  = "PATCH"
    path    = "/api/v3/providers/oauth2/PROVIDER/"
    headers = { Authorization = "Bearer {{input.token}}" }
    json    = { client_secret = "{{value.client_secret}}" }
  }

  # Revoking a token that does not exist tests only the secret: Authentik responds with 200, or with 401 to a wrong one.
  check {
    path = "/application/o/revoke/"
    form = { token = "none", client_id = "CLIENT-ID", client_secret = "{{value.client_secret}}" }
  }
}
