# The company's certificate authority, and which certificates the server of billing gets.

mount "root-ca" {
  type          = "pki"
  max_lease_ttl = "87600h"
}
mount "certificates" {
  type          = "pki"
  max_lease_ttl = "87600h"
}

pki_role "certificates" "billing" {
  allowed_domains    = ["billing.example.com"]
  allow_bare_domains = true
  key_type           = "ec"
  ttl                = "24h"
}

policy "billing-certificates" {
  policy = "path \"certificates/sign/billing\" { capabilities = [\"update\"] }"
}

# In Kubernetes, the operator asks for the key, too.
policy "billing-pod-certificates" {
  policy = "path \"certificates/issue/billing\" { capabilities = [\"update\"] }"
}
kubernetes_role "kubernetes" "billing-certificates" {
  bound_service_account_names      = ["billing"]
  bound_service_account_namespaces = ["billing"]
  audience                         = "vault"
  token_policies                   = ["billing-pod-certificates"]
}
