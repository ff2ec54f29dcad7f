"""The handover from the real Vault Secrets Operator and External Secrets Operator, and the way back."""
