server:
  ha:
    enabled: true
  ingress:
    enabled: true
    hosts: [{host: vault.example.com}]
  networkPolicy:
    enabled: true
ui:
  enabled: true
operator:
  enabled: true
  injectedWorkloads: true
