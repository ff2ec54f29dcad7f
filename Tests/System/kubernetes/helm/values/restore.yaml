server:
  ha:
    enabled: true
  restore:
    url: s3://backups/lab/a.snap
    s3: {endpoint: "http://minio.minio.svc:9000", region: lab, secretName: backup-keys}
