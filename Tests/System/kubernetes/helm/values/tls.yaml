global:
  tlsDisable: false
server:
  tls:
    secretName: coffer-tls
  ha:
    enabled: true
operator:
  enabled: true
  serve: [vso]
  namespaces: [shop, web]
