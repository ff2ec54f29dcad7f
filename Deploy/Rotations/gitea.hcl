# Replaces an access token of Gitea, with the fields id and token. GET /api/v1/users/USER/tokens shows a token's id.
#
# Replace the host, the user "shop", and the scopes: a new token gets these, whatever the old one has. Gitea manages
# tokens only for a login with a password, so the rotator's secret is the password of that user.
rotation "gitea" {
  secret   = "secret/shop/gitea"
  host     = "git.example.com"
  interval = "90d"
  inputs   = { password = "${kv.secret/rotators/gitea#password}" }

  create {
    path       = "/api/v1/users/shop/tokens"
    basic_auth = { username = "shop", password = "{{input.password}}" }
    json       = { name = "shop-{{run.date}}-{{run.id}}", scopes = ["read:user", "write:repository"] }
    take       = { id = "/id", token = "/sha1" }
  }

  # This needs the scope read:user, also in the token that you store first.
  check {
    path    = "/api/v1/user"
    headers = { Authorization = "token {{value.token}}" }
  }

  revoke {
    method     = "DELETE"
    path       = "/api/v1/users/shop/tokens/{{value.id}}"
    basic_auth = { username = "shop", password = "{{input.password}}" }
  }
}
