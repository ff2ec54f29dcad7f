# Replaces the secret of a Keycloak client. docs/secrets/rotation.md has the steps.
#
# Replace the host, the realm "home", the client "shop", and CLIENT-UUID, which is in the address of the client's page.
# The client "rotator" of the same realm has a service account with the role manage-clients of realm-management.
rotation "keycloak" {
  secret   = "secret/shop/keycloak"
  host     = "keycloak.example.com"
  interval = "90d"
  inputs   = { rotator = "${kv.secret/rotators/keycloak#client_secret}" }

  login {
    path = "/realms/home/protocol/openid-connect/token"
    form = { grant_type = "client_credentials", client_id = "rotator", client_secret = "{{input.rotator}}" }
    take = { token = "/access_token" }
  }

  # Do not set the secret with PUT on the client: Keycloak then resets settings that the request omits, and deletes the
  # client's authorization rules. If the response of this request is lost, rotate again with -force.
  create {
    method  = "POST"
    path    = "/admin/realms/home/clients/CLIENT-UUID/client-secret"
    headers = { Authorization = "Bearer {{login.token}}" }
    take    = { client_secret = "/value" }
  }

  # Every confidential client may ask about a token, also without a service account.
  check {
    path = "/realms/home/protocol/openid-connect/token/introspect"
    form = { token = "none", client_id = "shop", client_secret = "{{value.client_secret}}" }
  }
}
