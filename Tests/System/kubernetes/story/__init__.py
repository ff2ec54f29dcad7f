"""How a team uses Coffer, from end to end."""
