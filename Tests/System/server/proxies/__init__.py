"""Any node, behind any proxy."""
