# Functions for the tests in tests/: a Coffer server in the test's namespace.

# deploy MANIFEST: with the image under test; returns when the server answers.
deploy() {
  sed "s|image: registry.example.com/coffer:.*|image: $COFFER_IMAGE|" "$1" | kubectl apply -f - > /dev/null
  wait_for_server
}

vault() { kubectl exec -i coffer-0 -- env VAULT_TOKEN="${VAULT_TOKEN-}" vault "$@"; }

wait_for_server() {
  local end=$((SECONDS + 60)) status
  while [ $SECONDS -lt $end ]; do
    status=0
    vault status > /dev/null 2>&1 || status=$?
    # 2: sealed. kubectl itself fails with 1.
    [ $status != 0 ] && [ $status != 2 ] || return 0
    sleep 0.2
  done
  echo "The server did not answer within 60 s." >&2
  return 1
}

# Sets VAULT_TOKEN to the root token, and UNSEAL_KEY.
initialize() {
  local answer
  answer=$(vault operator init -key-shares=1 -key-threshold=1 -format=json)
  UNSEAL_KEY=$(jq -r '.unseal_keys_b64[0]' <<< "$answer")
  VAULT_TOKEN=$(jq -r .root_token <<< "$answer")
  unseal
}

unseal() {
  vault operator unseal "$UNSEAL_KEY" > /dev/null
  kubectl wait --for=condition=Ready pod/coffer-0 --timeout=60s > /dev/null
}

# Replaces the pod, as an update does.
restart() {
  kubectl delete pod coffer-0 > /dev/null
  wait_for_server
}

is_ready() { [ "$(kubectl get pod coffer-0 -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}')" = True ]; }

equal() {  # WHAT EXPECTED ACTUAL
  [ "$2" = "$3" ] || { echo "$1 is \"$3\", not \"$2\"" >&2; return 1; }
}
