global:
  externalVaultAddr: https://vault.example.com:8200
