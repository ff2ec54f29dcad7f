# What all applications share.

variable "database" { description = "address of the PostgreSQL server" }
variable "forge" { description = "URL of the forge whose pipelines log in" }
variable "kubernetes" { default = "https://kubernetes.default.svc" }

mount "kvv2" { type = "kv-v2" }
mount "postgres" { type = "database" }

database_connection "postgres" "main" {
  plugin_name    = "postgresql-database-plugin"
  connection_url = "postgresql://{{username}}:{{password}}@${var.database}/postgres?sslmode=disable"
  username       = "coffer"
  password       = "${env.POSTGRES_PASSWORD}"
  allowed_roles  = ["billing", "shop"]
}

auth_method "kubernetes" { type = "kubernetes" }
kubernetes_config "kubernetes" {
  kubernetes_host = "${var.kubernetes}"
}

auth_method "jwt" { type = "jwt" }
jwt_config "jwt" {
  oidc_discovery_url = "${var.forge}"
  bound_issuer       = "${var.forge}"
}

app_defaults {
  pipeline_issuer   = "${var.forge}"
  pipeline_audience = "https://vault.example.com"
}
