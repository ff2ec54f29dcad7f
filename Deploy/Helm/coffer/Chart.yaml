apiVersion: v2
name: coffer
description: A secrets manager with Vault's API, its Kubernetes operator and its agent injector
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.27.0-0"
