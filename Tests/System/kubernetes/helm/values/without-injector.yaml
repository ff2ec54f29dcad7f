injector:
  enabled: false
server:
  auditStorage:
    enabled: false
  standalone:
    config:
      storage: {raft: {path: /vault/data}}
      listener: {tcp: {address: "0.0.0.0:8200", tls_disable: true}}
