apiVersion: v2
name: vault
version: 0.30.0
