# Replaces the field session_key of secret/shop/config on the first day of each month. See rotation.md.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rotate-shop
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: rotate-shop
spec:
  schedule: "0 4 1 * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # After a failure, a person should look before another key is created.
      backoffLimit: 0
      template:
        spec:
          serviceAccountName: rotate-shop
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 100
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: rotate
              image: registry.example.com/coffer:0.6.0
              env:
                # The chart creates this Secret in the server's namespace, unless the server runs without TLS.
                - name: VAULT_CACERT_BYTES
                  valueFrom: {secretKeyRef: {name: coffer-ca, key: ca.crt, optional: true}}
              command:
                - sh
                - -ec
                - |
                  export VAULT_ADDR="http${VAULT_CACERT_BYTES:+s}://coffer:8200"
                  VAULT_TOKEN=$(coffer write -field=token auth/kubernetes/login role=rotate-shop \
                    jwt=@/var/run/secrets/kubernetes.io/serviceaccount/token)
                  export VAULT_TOKEN
                  coffer kv rotate -field=session_key secret/shop/config -- \
                    coffer write -field=random_bytes sys/tools/random/32 format=hex
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
