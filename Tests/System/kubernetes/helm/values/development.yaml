server:
  dev:
    enabled: true
