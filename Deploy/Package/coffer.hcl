# The server reads all .hcl and .json files in this folder. docs/reference/configuration.md describes the settings.
# Check a change with: coffer server -config=/etc/coffer -test

storage "raft" {
  path = "/var/lib/coffer"
}

# Only programs on this machine reach this address. For others, use an address of the machine, and a certificate:
#
#   listener "tcp" {
#     address       = "0.0.0.0:8200"
#     tls_cert_file = "/etc/coffer/tls/server.pem"
#     tls_key_file  = "/etc/coffer/tls/server.key"
#   }
#   api_addr = "https://coffer.example.com:8200"
listener "tcp" {
  address     = "127.0.0.1:8200"
  tls_disable = true
}

api_addr = "http://127.0.0.1:8200"

# A server that was initialized before it had this stanza gets the device only if you remove only_new_servers.
audit "file" "default" {
  only_new_servers = true
  options {
    file_path = "/var/log/coffer/default.log"
  }
  # The oldest files go earlier if the log would take more of the disk.
  audit_files {
    delete_after      = "8760h"
    max_space_percent = 25
  }
}

# For the logs of all other audit devices.
audit_files {
  delete_after = "8760h"
}

# Tells you of each new and each ended problem. docs/operate/monitor.md shows the URLs of some services.
#
#   notifications {
#     url           = "https://ntfy.sh/YOUR-TOPIC"
#     heartbeat_url = "https://hc-ping.com/YOUR-UUID"
#   }
