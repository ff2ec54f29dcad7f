# Replaces an API token of Cloudflare, with the fields id and token.
#
# Replace ZONE-ID, and GROUP-ID by the ID of "DNS Write" from /client/v4/user/tokens/permission_groups.
# The rotator's token must be allowed to create tokens.
rotation "cloudflare" {
  secret   = "secret/shop/cloudflare"
  host     = "api.cloudflare.com"
  interval = "90d"
  inputs   = { token = "${kv.secret/rotators/cloudflare#token}" }

  create {
    path    = "/client/v4/user/tokens"
    headers = { Authorization = "Bearer {{input.token}}" }
    json = {
      name = "shop-{{run.date}}-{{run.id}}"
      policies = [{
        effect            = "allow"
        resources         = { "com.cloudflare.api.account.zone.ZONE-ID" = "*" }
        permission_groups = [{ id = "GROUP-ID" }]
      }]
    }
    take = { id = "/result/id", token = "/result/value" }
  }

  check {
    path    = "/client/v4/user/tokens/verify"
    headers = { Authorization = "Bearer {{value.token}}" }
    expect  = { "/result/status" = "active" }
  }

  revoke {
    method  = "DELETE"
    path    = "/client/v4/user/tokens/{{value.id}}"
    headers = { Authorization = "Bearer {{input.token}}" }
  }
}
