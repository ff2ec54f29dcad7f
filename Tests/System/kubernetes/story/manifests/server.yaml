apiVersion: v1
kind: Pod
metadata: {name: server}
spec:
  serviceAccountName: billing
  containers:
    - {name: server, image: localhost/pause:1, volumeMounts: [{name: tls, mountPath: /tls}]}
  volumes:
    - {name: tls, secret: {secretName: tls}}
