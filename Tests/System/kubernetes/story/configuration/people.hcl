# People log in with single sign-on. The provider's groups decide which applications they operate.

variable "provider" { description = "URL of the OpenID provider" }
variable "client_id" { description = "of this server at the provider" }

auth_method "oidc" { type = "oidc" }
jwt_config "oidc" {
  oidc_discovery_url = "${var.provider}"
  oidc_client_id     = "${var.client_id}"
  oidc_client_secret = "${kv.secret/coffer/oidc#client_secret}"
  default_role       = "people"
}

jwt_role "oidc" "people" {
  user_claim            = "sub"
  groups_claim          = "groups"
  oidc_scopes           = ["groups"]
  bound_claims          = { groups = ["billing", "shop"] }
  allowed_redirect_uris = ["http://localhost:8250/oidc/callback"]
  token_ttl             = "8h"
}

group "billing" {
  type              = "external"
  alias             = "billing"
  alias_auth_method = "oidc"
  policies          = ["billing", "billing-ops"]
}
