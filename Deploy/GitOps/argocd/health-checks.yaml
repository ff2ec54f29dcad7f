# Without these checks, Argo CD calls an Application healthy although its secrets do not arrive. Add them with:
#   kubectl -n argocd patch configmap argocd-cm --patch-file health-checks.yaml
data:
  resource.customizations.health.secrets.hashicorp.com_VaultStaticSecret: &ready |
    local health = {status = "Progressing", message = "Waiting for Coffer's operator"}
    if obj.status == nil or obj.status.conditions == nil then return health end
    for _, condition in ipairs(obj.status.conditions) do
      local isCurrent = condition.observedGeneration == nil or condition.observedGeneration == obj.metadata.generation
      if condition.type == "Ready" and isCurrent then
        health.message = condition.message
        if condition.status == "True" then health.status = "Healthy" end
        if condition.status == "False" then health.status = "Degraded" end
      end
    end
    return health
  resource.customizations.health.secrets.hashicorp.com_VaultDynamicSecret: *ready
  resource.customizations.health.secrets.hashicorp.com_VaultPKISecret: *ready
  resource.customizations.health.secrets.hashicorp.com_VaultAuth: *ready
  resource.customizations.health.secrets.hashicorp.com_VaultConnection: *ready
  resource.customizations.health.secrets.hashicorp.com_SecretTransformation: *ready
