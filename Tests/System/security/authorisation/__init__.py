"""Nobody gets more than a policy gives: a model of authorisation, and a walk over all routes."""
