# Virtual machines log in with an AppRole.

auth_method "approle" { type = "approle" }
approle_role "approle" "billing" {
  token_policies = ["billing"]
  token_ttl      = "1h"
}
