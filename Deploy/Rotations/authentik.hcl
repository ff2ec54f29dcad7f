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

  # Authentik creates a service account for this login. The application's policies must admit it, and since
  # Authentik 2026.5 the provider must allow the grant type client_credentials.
  check {
    path = "/application/o/token/"
    form = { grant_type = "client_credentials", client_id = "CLIENT-ID", client_secret = "{{value.client_secret}}" }
  }
}
