server:
  updateStrategyType: RollingUpdate
  includeConfigAnnotation: true
  extraVolumes:
    - {type: secret, name: seal-key}
  extraConfig: |
    seal "static" {
      current_key_id = "2026"
      current_key    = "file:///vault/userconfig/seal-key/key"
    }
