#!/bin/sh
# Starts Coffer the way the images of Vault and OpenBao start their programs, so that charts, Compose files and scripts
# for them work unchanged.
# docs/reference/subjects/packages.md#entrypoint-arguments-and-variables lists the arguments and variables.
set -eu

is_root() { [ "$(id -u)" = 0 ]; }

has_configuration() { ls "$1" | grep -q -e '\.hcl$' -e '\.json$'; }

# name_for ARGUMENT: `bao` if the container was set up for OpenBao's image, because only that name reads BAO_*.
name_for() {
  case $1 in
    vault | coffer | agent-inject) echo vault && return ;;
    bao) echo bao && return ;;
  esac
  # A client with VAULT_ADDR may have the variables of a second server.
  if env | grep -q '^BAO_' && { [ "$1" = server ] || [ -z "${VAULT_ADDR-}" ]; }; then echo bao && return; fi
  if has_configuration /openbao/config; then echo bao; else echo vault; fi
}

# For a name that is no command, the program prints its list of commands.
is_command() {
  case $(bao "$1" -help 2>&1 | head -n 1) in
    *'<command>'*) return 1 ;;
  esac
}

# with_address_of INTERFACE URL: the URL with the interface's IPv4 address as its host.
with_address_of() {
  address=$(ip -4 addr show dev "$1" | sed -n 's|^ *inet \([0-9.]*\).*|\1|p' | head -n 1)
  if [ -z "$address" ]; then
    echo "The interface $1 has no IPv4 address." >&2
    return 1
  fi
  echo "$2" | sed "s|^\([a-z]*://\)[^:/]*|\1$address|"
}

# Volumes often belong to root at first.
give_folders_to_vault() {
  for folder in /vault/config /vault/data /vault/file /vault/logs /openbao/config /openbao/file /openbao/logs; do
    if [ -d "$folder" ] && [ "$(stat -c %u "$folder")" != "$(id -u vault)" ]; then
      chown -R vault:vault "$folder" || echo "$folder stays with its owner. SKIP_CHOWN=true leaves out this step." >&2
    fi
  done
}

# exec_as_vault COMMAND...: as the user vault, who may lock memory if the container may.
exec_as_vault() {
  export HOME=/home/vault
  as_vault='/usr/bin/setpriv --reuid=vault --regid=vault --init-groups'
  locking='--inh-caps=+ipc_lock --ambient-caps=+ipc_lock'
  if [ -z "${SKIP_SETCAP-}" ] && $as_vault $locking true 2> /dev/null; then
    as_vault="$as_vault $locking"
  fi
  exec $as_vault "$@"
}

# write_configuration TEXT FOLDER
write_configuration() {
  [ -n "$1" ] || return 0
  (umask 077 && printf '%s\n' "$1" > "$2/local.json")
  if is_root; then chown vault:vault "$2/local.json"; fi
}

name=$(name_for "${1-}")

if [ "$name" = bao ] && [ -n "${BAO_REDIRECT_INTERFACE-}" ]; then
  BAO_API_ADDR=$(with_address_of "$BAO_REDIRECT_INTERFACE" "${BAO_API_ADDR:-${BAO_REDIRECT_ADDR:-http://0.0.0.0:8200}}")
  export BAO_API_ADDR
fi
if [ "$name" = bao ] && [ -n "${BAO_CLUSTER_INTERFACE-}" ]; then
  BAO_CLUSTER_ADDR=$(with_address_of "$BAO_CLUSTER_INTERFACE" "${BAO_CLUSTER_ADDR:-https://0.0.0.0:8201}")
  export BAO_CLUSTER_ADDR
fi
if [ -n "${VAULT_REDIRECT_INTERFACE-}" ]; then
  VAULT_API_ADDR=$(with_address_of "$VAULT_REDIRECT_INTERFACE" \
    "${VAULT_API_ADDR:-${VAULT_REDIRECT_ADDR:-http://0.0.0.0:8200}}")
  export VAULT_API_ADDR
fi
if [ -n "${VAULT_CLUSTER_INTERFACE-}" ]; then
  VAULT_CLUSTER_ADDR=$(with_address_of "$VAULT_CLUSTER_INTERFACE" "${VAULT_CLUSTER_ADDR:-https://0.0.0.0:8201}")
  export VAULT_CLUSTER_ADDR
fi

write_configuration "${VAULT_LOCAL_CONFIG-}" /vault/config
[ "$name" != bao ] || write_configuration "${BAO_LOCAL_CONFIG-}" /openbao/config

# Vault's chart kills the server five seconds after SIGTERM.
export COFFER_SHUTDOWN_TIMEOUT="${COFFER_SHUTDOWN_TIMEOUT:-4s}"

case ${1-} in
  vault | coffer | bao) ;;
  server)
    shift
    # The port has to be reachable from outside the container.
    export VAULT_DEV_LISTEN_ADDRESS="${VAULT_DEV_LISTEN_ADDRESS:-0.0.0.0:8200}"
    # A development server needs no configuration, and a folder without any is an error.
    for folder in /openbao/config /vault/config; do
      if has_configuration "$folder"; then set -- -config="$folder" "$@"; fi
    done
    set -- "$name" server "$@"
    ;;
  # Vault's chart starts its injector like this, with an argument for a shell.
  agent-inject) set -- vault kubernetes injector ;;
  '' | -*) set -- "$name" "$@" ;;
  *) if is_command "$1"; then set -- "$name" "$@"; fi ;;
esac

case $1 in
  vault | coffer | bao) ;;
  *) exec "$@" ;;
esac
is_root || exec "$@"
[ "$name" != bao ] || [ -z "${BAO_SKIP_DROP_ROOT-}" ] || exec "$@"
[ -n "${SKIP_CHOWN-}" ] || give_folders_to_vault
exec_as_vault "$@"
