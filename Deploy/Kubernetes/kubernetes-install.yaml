# One Coffer server in Kubernetes. docs/reference/subjects/helm-chart.md#without-helm says what has to be there before.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: coffer
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: coffer
data:
  coffer.hcl: |
    disable_mlock = true # pods may not lock memory, and nodes have no swap as a rule
    storage "raft" {
      path = "/vault/data"
    }
    listener "tcp" {
      address       = "[::]:8200"
      tls_cert_file = "/vault/tls/tls.crt"
      tls_key_file  = "/vault/tls/tls.key"
    }
---
apiVersion: v1
kind: Service
metadata:
  name: coffer
spec:
  selector:
    app.kubernetes.io/name: coffer
  ports:
    - name: https
      port: 8200
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coffer
spec:
  serviceName: coffer
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: coffer
  template:
    metadata:
      labels:
        app.kubernetes.io/name: coffer
    spec:
      serviceAccountName: coffer
      terminationGracePeriodSeconds: 40 # requests under way get 30 s to finish
      securityContext:
        runAsNonRoot: true
        runAsUser: 100
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: coffer
          image: registry.example.com/coffer:0.6.0
          args: ["server"]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: VAULT_RAFT_NODE_ID
              value: $(POD_NAME)
            - name: VAULT_API_ADDR
              value: https://coffer:8200
            - name: COFFER_SHUTDOWN_TIMEOUT
              value: 30s
            # For commands in the pod.
            - name: VAULT_ADDR
              value: https://127.0.0.1:8200
            - name: VAULT_CACERT
              value: /vault/tls/ca.crt
          ports:
            - name: https
              containerPort: 8200
          # A sealed server is not ready, but a restart would not help it.
          readinessProbe:
            httpGet:
              scheme: HTTPS
              port: https
              path: /v1/sys/health?standbyok=true
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet:
              scheme: HTTPS
              port: https
              path: /v1/sys/health?standbyok=true&sealedcode=204&uninitcode=204
            initialDelaySeconds: 60
            timeoutSeconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: data
              mountPath: /vault/data
            - name: config
              mountPath: /vault/config
            - name: tls
              mountPath: /vault/tls
            - name: home
              mountPath: /home/vault
      volumes:
        - name: config
          configMap:
            name: coffer
        - name: tls
          secret:
            secretName: coffer-tls
        - name: home
          emptyDir:
            medium: Memory
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 10Gi
