policy "coffer-admin" {
  policy = <<END
path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "scan", "sudo"] }
END
}

# For `coffer kubernetes login`.
kubernetes_role "kubernetes" "coffer-admin" {
  bound_service_account_names      = ["admin"]
  bound_service_account_namespaces = ["{{ include "coffer.login" . }}"]
  audience                         = "{{ include "coffer.login" . }}"
  shared_account                   = true
  token_policies                   = ["coffer-admin"]
  token_ttl                        = "1h"
  token_explicit_max_ttl           = "1h"
}

# For the pod that applies these files.
kubernetes_role "kubernetes" "coffer-configuration" {
  bound_service_account_names      = ["{{ include "coffer.configuration.name" . }}"]
  bound_service_account_namespaces = ["{{ include "coffer.namespace" . }}"]
  audience                         = "{{ include "coffer.configuration.audience" . }}"
  token_policies                   = ["coffer-admin"]
  token_ttl                        = "15m"
  token_explicit_max_ttl           = "15m"
}
