# Values for the chart: three nodes that unseal themselves, so Kubernetes can replace them.
server:
  image: {repository: localhost/coffer}
  ha: {enabled: true}
  updateStrategyType: RollingUpdate
  extraVolumes: [{type: secret, name: seal-key}]
  extraConfig: |
    seal "static" {
      current_key_id = "test"
      current_key    = "file:///vault/userconfig/seal-key/key"
    }
injector: {enabled: false}
