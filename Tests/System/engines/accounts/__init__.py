"""Accounts in RabbitMQ, a directory, AWS and Kubernetes."""
